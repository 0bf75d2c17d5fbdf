add_room(otlp
  SOURCES collector.cc exporter.cc messages.cc
  HEADERS collector.h exporter.h messages.h
  MAY_USE base session proto
  PACKAGES gRPC::grpc++)
