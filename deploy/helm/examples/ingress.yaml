# Browsers connect to wss://mqtt.example.com/mqtt. The Ingress controller ends TLS.
listeners:
  ws: {enabled: true}
ingress:
  websocket:
    host: mqtt.example.com
    className: haproxy
    annotations:
      haproxy.org/timeout-server: 1h
tls:
  clients:
    secretName: mqtt-example-com
config:
  listener:
    ws: {origins: "https://app.example.com"}
