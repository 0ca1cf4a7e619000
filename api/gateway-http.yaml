# The parts of the gateway's openapi.yaml that only HTTP has. They are merged over what is generated from api/gateway.txt,
# whose head has the command. An ordinary operation needs nothing here.
openapi: 3.1.0
info:
  title: unibus gateway
  version: "1"
  description: |
    The operations of `unibus gateway --http`. Each `operationId` is a method of gateway/PROTOCOL.md, which explains the
    fields and the codes of errors. Answers may gain fields. A query with an unknown name is refused.

    In JSON, content is `type` with `text`, or else with `data` in base64url.

    A stream is server-sent events, each with one line of JSON:

    | event | data |
    |---|---|
    | `open` | `stream`, its name under /streams. It is in effect from now on. In a history, its id is the place after which the stream begins |
    | (none) | a value, as `x-item` describes it. A message of a history has its `cursor` as the id |
    | `part`, `end` | a Part of the incoming call `stream`; its caller sends no more |
    | `cancelled` | the incoming call or job `stream` is over, with the Problem `error` |
    | `result` | the stream is complete |
    | `error` | a Problem; then the connection is broken |

    A comment comes after 15 s of silence. A client that takes nothing of what is sent for 60 s is dropped.
servers:
  - url: http://127.0.0.1:8421
security:
  - token: []
paths:
  /rooms/{room}/calls/{service}:
    post:
      responses:
        "200":
          description: |
            The bytes of the parts as they come, with the type of the first, for which the status waits. A later
            failure breaks the connection. With `Accept: text/event-stream`, events instead.
            If the server behind `serve --http` refuses, its body comes with a status of 4xx or 5xx, and with a header
            such as `Unibus-Error: http-429`.
          content:
            "*/*": {}
        "204": {description: The call has succeeded without a part.}
  /rooms/{room}/files/{name}/content:
    get:
      responses:
        "200":
          description: Done.
          content: {application/octet-stream: {}}
        "204": {description: The file is empty.}
components:
  securitySchemes:
    token: {type: http, scheme: bearer, description: The content of the token file.}
  requestBodies:
    Content:
      description: |
        At most 16 MiB unless they are a file, passed as they are, with Content-Type as their type. Curl's default,
        application/x-www-form-urlencoded, means text/plain if the bytes are UTF-8.
      content: {"*/*": {}}
  responses:
    Problem:
      description: |
        Decide by `code`. 400: a wrong request. 401: the token. 403: a foreign Host or Origin, or not allowed. 404, 409,
        413: as usual. 502: the worker or the bus has failed. 503: try again (`no-worker`, `busy`, `unreachable`).
        504: a deadline, or an unknown outcome. A node's refusal keeps its status. `ran` says whether a handler has run.
        `x-codes` lists the codes for each status, except those of nodes, queues and handlers.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
  parameters:
    Last-Event-ID: {name: Last-Event-ID, in: header, schema: {type: string}, description: "Replaces `from`, `after` and `ago_ms`."}
    room: {description: A subject or an id.}
    stream: {description: "From the event `open`, or from an incoming call or job."}
  schemas:
    # HTTP has no notification around a part, so the part itself names its incoming call.
    Part:
      properties:
        stream: {type: string}
    # This schema serves all kinds of events, and most of them have a room.
    ClientEvent:
      properties:
        room_id: {type: string}
    Problem:
      type: object
      required: [type, status, code, detail]
      properties:
        type: {type: string}
        status: {type: integer, format: int64}
        code: {type: string}
        detail: {type: string}
        ran: {type: string, enum: ["no", "yes", unknown]}
        accepted: {type: array, items: {$ref: "#/components/schemas/Job"}}
        permanent: {type: boolean}
