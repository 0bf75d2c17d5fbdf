apiVersion: v2
name: godwit
description: A clustered MQTT broker
type: application
version: 0.4.0
appVersion: 0.4.0
kubeVersion: ">=1.27.0-0"
keywords: [mqtt, broker, iot]
