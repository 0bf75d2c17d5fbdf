openapi: 3.1.0
info:
  title: Godwit's HTTP gateway
  version: '1'
  description: >-
    Publishes and receives MQTT messages over HTTP/1.1, with the logins, access rules and durability
    of MQTT clients. Each GET also takes HEAD, and each path answers a CORS preflight. An unknown
    query parameter is refused. Later versions may add fields to answers.
  license: {name: Apache-2.0, identifier: Apache-2.0}
security:
  - basic: []
  - bearer: []
  - certificate: []
  - {}

paths:
  /v1/topics/{topic}:
    parameters:
      - name: topic
        in: path
        required: true
        description: >-
          A topic name without wildcards. Its slashes may be escaped or not. A proxy may change a
          path. With `-` here, the query has the topic under the name `topic`.
        schema: {type: string, minLength: 1}
        example: home/door
    post:
      operationId: publish
      summary: Publish a message
      description: >-
        With the header Idempotency-Key, a repeat of the same topic and payload within 10 minutes is
        not published again. Such a message has QoS 2. Where the key cannot be honoured, as with retain
        or qos=0, the answer names it in the header Godwit-Ignored.
      parameters:
        - $ref: '#/components/parameters/qos'
        - name: retain
          in: query
          description: Also retains the message. An empty body then removes the retained message.
          schema: {type: boolean, default: false}
        - $ref: '#/components/parameters/messageExpiry'
        - $ref: '#/components/parameters/responseTopic'
        - $ref: '#/components/parameters/correlationData'
        - $ref: '#/components/parameters/userProperty'
      requestBody: {$ref: '#/components/requestBodies/Payload'}
      responses:
        '200': {$ref: '#/components/responses/Acknowledged'}
        '202': {$ref: '#/components/responses/Unacknowledged'}
        '400': {$ref: '#/components/responses/BadRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '429': {$ref: '#/components/responses/QuotaExceeded'}
        '501': {$ref: '#/components/responses/NotOffered'}
        '503': {$ref: '#/components/responses/Unavailable'}
        '504': {$ref: '#/components/responses/Unconfirmed'}
        default: {$ref: '#/components/responses/Other'}
    put:
      operationId: set
      summary: Publish a message and retain it
      description: The body must not be empty.
      parameters:
        - $ref: '#/components/parameters/qos'
        - $ref: '#/components/parameters/messageExpiry'
        - $ref: '#/components/parameters/responseTopic'
        - $ref: '#/components/parameters/correlationData'
        - $ref: '#/components/parameters/userProperty'
      requestBody: {$ref: '#/components/requestBodies/Payload'}
      responses:
        '200': {$ref: '#/components/responses/Acknowledged'}
        '202': {$ref: '#/components/responses/Unacknowledged'}
        '400': {$ref: '#/components/responses/BadRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '429': {$ref: '#/components/responses/QuotaExceeded'}
        '501': {$ref: '#/components/responses/NotOffered'}
        '503': {$ref: '#/components/responses/Unavailable'}
        '504': {$ref: '#/components/responses/Unconfirmed'}
        default: {$ref: '#/components/responses/Other'}
    get:
      operationId: read
      summary: Read the retained message
      responses:
        '200':
          description: The payload, with its Content Type or as application/octet-stream.
          content:
            '*/*': {}
        '400': {$ref: '#/components/responses/BadRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NoValue'}
        '429': {$ref: '#/components/responses/QuotaExceeded'}
        '503': {$ref: '#/components/responses/Unavailable'}
        default: {$ref: '#/components/responses/Other'}
    delete:
      operationId: forget
      summary: Remove the retained message
      description: Subscribers get an empty message.
      responses:
        '204': {description: The topic has no retained message now.}
        '400': {$ref: '#/components/responses/BadRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/QuotaExceeded'}
        '501': {$ref: '#/components/responses/NotOffered'}
        '503': {$ref: '#/components/responses/Unavailable'}
        '504': {$ref: '#/components/responses/Unconfirmed'}
        default: {$ref: '#/components/responses/Other'}

  /v1/events:
    get:
      operationId: listen
      summary: Receive retained and live messages as server-sent events
      description: >-
        A stream is a clean session. Its ids count from 1 and Last-Event-ID is ignored, so messages
        between two streams are missed. With `history` the stream has the old messages and then the
        new ones, its ids are positions, Last-Event-ID replaces `start`, and an event `live` comes
        when the old messages are through.
      parameters:
        - name: filter
          in: query
          description: >-
            Topic filters, at least one unless `history` is given, and then at most one. Readers of
            `$share/GROUP/FILTER` share its messages.
          schema: {type: array, minItems: 1, maxItems: 64, items: {type: string, minLength: 1}}
          example: ['home/#']
        - name: history
          in: query
          description: The name of a history to read.
          schema: {type: string}
        - $ref: '#/components/parameters/start'
        - name: qos
          in: query
          description: The QoS of the subscriptions.
          schema: {type: integer, enum: [0, 1, 2], default: 0}
      responses:
        '200':
          description: >-
            The subscriptions are in force. The data of an event `message` is a Message. The data of
            an event `end` is a Problem, and the connection then closes. A comment comes every 15 s.
            A request that accepts text/event-stream gets 429 and 503 as such an event.
          content:
            text/event-stream:
              schema: {type: string}
              example: |+
                id: 1
                event: message
                data: {"topic":"home/door","qos":0,"retain":false,"payload":"open"}

        '400': {$ref: '#/components/responses/BadRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NoHistory'}
        '410': {$ref: '#/components/responses/StartGone'}
        '429': {$ref: '#/components/responses/QuotaExceeded'}
        '501': {$ref: '#/components/responses/NotOffered'}
        '503': {$ref: '#/components/responses/Unavailable'}
        default: {$ref: '#/components/responses/Other'}

  /v1/history/{name}:
    parameters:
      - name: name
        in: path
        required: true
        description: The name of the history.
        schema: {type: string, pattern: '^[A-Za-z0-9_~-]{1,64}$'}
    get:
      operationId: history
      summary: Read a page of past messages
      parameters:
        - name: filter
          in: query
          description: Only the messages of these topics.
          schema: {type: string, default: '#'}
        - $ref: '#/components/parameters/start'
        - name: until
          in: query
          description: Only the messages before this age or time.
          schema: {type: string}
        - name: max
          in: query
          description: The most messages in the page.
          schema: {type: integer, minimum: 0, maximum: 256, default: 100}
      responses:
        '200':
          description: The messages from the start on, oldest first.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/HistoryPage'}
        '400': {$ref: '#/components/responses/BadRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NoHistory'}
        '410': {$ref: '#/components/responses/StartGone'}
        '429': {$ref: '#/components/responses/QuotaExceeded'}
        '503': {$ref: '#/components/responses/Unavailable'}
        default: {$ref: '#/components/responses/Other'}

  /v1/queues/{name}:
    parameters:
      - name: name
        in: path
        required: true
        description: Each user has queues of its own.
        schema: {type: string, pattern: '^[A-Za-z0-9_~-]{1,64}$'}
    post:
      operationId: fetch
      summary: Acknowledge a batch and fetch the next
      description: >-
        A queue is a persistent session, which the first request creates. It keeps the filters of
        all requests. A message comes again until its batch is acknowledged, at any node. Messages
        that were published at QoS 0 are not queued.
      parameters:
        - $ref: '#/components/parameters/filter'
        - name: max
          in: query
          description: The most messages in the batch. With 0 the request only acknowledges.
          schema: {type: integer, minimum: 0, maximum: 256, default: 100}
        - name: wait
          in: query
          description: The seconds to wait for a message if the queue is empty.
          schema: {type: integer, minimum: 0, maximum: 300, default: 0}
        - name: ack
          in: query
          description: The `ack` of the previous batch. An empty or stale value acknowledges nothing.
          schema: {type: string}
        - name: sessionExpiry
          in: query
          description: The seconds for which the queue is kept without a reader.
          schema: {type: integer, format: int64, minimum: 1, maximum: 4294967295, default: 604800}
      responses:
        '200':
          description: The oldest unacknowledged messages, or none.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Batch'}
        '400': {$ref: '#/components/responses/BadRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '409': {$ref: '#/components/responses/QueueInUse'}
        '429': {$ref: '#/components/responses/QuotaExceeded'}
        '501': {$ref: '#/components/responses/NotOffered'}
        '503': {$ref: '#/components/responses/Unavailable'}
        default: {$ref: '#/components/responses/Other'}
    delete:
      operationId: delete_queue
      summary: Delete a queue with its filters and messages
      responses:
        '204': {description: The queue does not exist now.}
        '400': {$ref: '#/components/responses/BadRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '409': {$ref: '#/components/responses/QueueInUse'}
        '429': {$ref: '#/components/responses/QuotaExceeded'}
        '503': {$ref: '#/components/responses/Unavailable'}
        default: {$ref: '#/components/responses/Other'}

  /v1/openapi.yaml:
    get:
      operationId: describe
      summary: Get this document
      security: []
      responses:
        '200':
          description: This document.
          content:
            application/yaml: {}
        '400': {$ref: '#/components/responses/BadRequest'}
        '403': {$ref: '#/components/responses/Forbidden'}
        default: {$ref: '#/components/responses/Other'}

  /:
    get:
      operationId: page
      summary: Get the web page that shows and sends messages
      security: []
      responses:
        '200':
          description: The page.
          content:
            text/html: {}
        '400': {$ref: '#/components/responses/BadRequest'}
        '403': {$ref: '#/components/responses/Forbidden'}
        default: {$ref: '#/components/responses/Other'}

components:
  securitySchemes:
    basic: {type: http, scheme: basic, description: The name and password of an MQTT user.}
    bearer: {type: http, scheme: bearer, description: "A token of `godwit passwd FILE USER --token`, or a JWT if the node has a `jwt` authenticator."}
    certificate: {type: mutualTLS, description: It needs `listener.https.identity`.}

  parameters:
    start:
      name: start
      in: query
      description: >-
        Where the history is read from: `first`, `now`, `last-100`, an age such as `-2h`, a time such
        as `2027-01-31T22:00:00Z`, milliseconds since 1970, or a position. With `kept:` before it,
        an age or a time gives what is left where messages were trimmed or lost.
      schema: {type: string, default: first}
    qos:
      name: qos
      in: query
      description: With 0 the answer is 202, and promises nothing.
      schema: {type: integer, enum: [0, 1, 2], default: 1}
    messageExpiry:
      name: messageExpiry
      in: query
      description: The Message Expiry Interval in seconds.
      schema: {type: integer, format: int64, minimum: 1, maximum: 4294967295}
    responseTopic:
      name: responseTopic
      in: query
      description: The Response Topic.
      schema: {type: string, minLength: 1}
    correlationData:
      name: correlationData
      in: query
      description: The Correlation Data.
      schema: {type: string, contentEncoding: base64}
    userProperty:
      name: userProperty
      in: query
      description: User Properties, each as NAME:VALUE. The name ends at the first colon.
      schema: {type: array, items: {type: string, pattern: ':'}}
    filter:
      name: filter
      in: query
      required: true
      description: Topic filters. Readers of `$share/GROUP/FILTER` share its messages.
      schema: {type: array, minItems: 1, maxItems: 64, items: {type: string, minLength: 1}}
      example: ['home/#']

  requestBodies:
    Payload:
      description: The payload. The header Content-Type becomes the message's Content Type.
      content:
        '*/*': {}

  responses:
    Acknowledged:
      description: The broker has sent its PUBACK. The message may have had no subscriber.
      content:
        application/json:
          schema: {type: object, required: [acknowledged], properties: {acknowledged: {const: true}}}
    Unacknowledged:
      description: The message has QoS 0. It may be dropped, also by the access rules.
      content:
        application/json:
          schema: {type: object, required: [acknowledged], properties: {acknowledged: {const: false}}}
    BadRequest:
      description: The request, its topic or a parameter is not valid (`bad_request`).
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Problem'}
    Unauthenticated:
      description: The login is missing or wrong (`unauthenticated`).
      headers:
        WWW-Authenticate: {schema: {type: string}}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Problem'}
    Forbidden:
      description: The user (`forbidden`) or the web page (`foreign_origin`) may not do this.
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Problem'}
    NoValue:
      description: The topic has no retained message (`no_value`).
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Problem'}
    NoHistory:
      description: There is no history of this name (`no_history`).
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Problem'}
    StartGone:
      description: The start is trimmed, or is from before a restore (`start_gone`).
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Problem'}
    QueueInUse:
      description: A newer request has taken the queue over (`queue_in_use`).
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Problem'}
    TooLarge:
      description: The message exceeds `limits.maximum_packet_size` (`too_large`).
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Problem'}
    QuotaExceeded:
      description: A limit of the broker is reached (`quota_exceeded`).
      headers:
        Retry-After: {description: The seconds to wait., schema: {type: integer}}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Problem'}
    NotOffered:
      description: The broker is configured without a feature that is needed (`not_offered`).
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Problem'}
    Unavailable:
      description: This node cannot serve the request now (`unavailable`).
      headers:
        Retry-After: {description: The seconds to wait., schema: {type: integer}}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Problem'}
    Unconfirmed:
      description: The message may have been taken or not (`unconfirmed`). Repeat it.
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Problem'}
    Other:
      description: >-
        Any request can get 404 `no_route`, 405 `wrong_method`, 408 `too_slow`,
        412 `false_condition`, 413 `too_large`, 415 `unknown_encoding`, 417 `unknown_expectation`,
        431 `head_too_large`, 501 `not_offered` and 505 `wrong_version`.
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Problem'}

  schemas:
    Message:
      type: object
      required: [topic, qos, retain]
      oneOf:
        - required: [payload]
        - required: [payload_base64]
      properties:
        topic: {type: string}
        qos: {type: integer, enum: [0, 1, 2]}
        retain: {type: boolean, description: The message was published as a retained one.}
        payload: {type: string, description: A payload that is UTF-8 without U+0000.}
        payload_base64: {type: string, contentEncoding: base64, description: Any other payload.}
        content_type: {type: string}
        payload_format_indicator: {type: integer, enum: [0, 1]}
        message_expiry_interval: {type: integer, format: int64, description: The seconds left.}
        response_topic: {type: string}
        correlation_data_base64: {type: string, contentEncoding: base64}
        user_properties:
          type: array
          description: Pairs of name and value, in their order.
          items: {type: array, minItems: 2, maxItems: 2, items: {type: string}}
        time_milliseconds: {type: integer, format: int64, description: A history has got it then.}
        position: {type: string, description: The start behind this message of a history.}
    HistoryPage:
      type: object
      required: [messages, next, more]
      properties:
        messages: {type: array, maxItems: 256, items: {$ref: '#/components/schemas/Message'}}
        next: {type: string, description: The `start` of the next page, also for later messages.}
        more: {type: boolean, description: The page has ended before the history or `until`.}
    Batch:
      type: object
      required: [created, acknowledged, ack, messages]
      properties:
        created: {type: boolean, description: The queue is new and has no earlier messages.}
        acknowledged: {type: boolean, description: The request's `ack` has settled a batch.}
        ack: {type: string, description: The name of this batch. It is empty without messages.}
        messages: {type: array, maxItems: 256, items: {$ref: '#/components/schemas/Message'}}
    Problem:
      type: object
      required: [error, message, type, title, status, detail]
      properties:
        error:
          type: string
          enum: [bad_request, unauthenticated, forbidden, foreign_origin, no_route, no_value,
                 wrong_method, too_slow, queue_in_use, false_condition, too_large, unknown_encoding,
                 unknown_expectation, quota_exceeded, head_too_large, not_offered,
                 unavailable, unconfirmed, wrong_version, no_history, start_gone]
        message: {type: string, description: An explanation for people. Its wording may change.}
        type: {type: string, description: This and the following members are those of RFC 9457.}
        title: {type: string}
        status: {type: integer}
        detail: {type: string}
