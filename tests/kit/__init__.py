"""What several suites use to start brokers and to speak MQTT and HTTP. README.md lists it."""
