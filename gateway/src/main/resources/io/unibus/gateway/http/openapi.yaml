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
  /hello:
    get:
      operationId: hello
      summary: Get the versions, the endpoint and the limits of the gateway
      responses:
        "200":
          description: Done.
          content: {application/json: {schema: {$ref: "#/components/schemas/Hello"}}}
        default: {$ref: "#/components/responses/Problem"}
  /events:
    get:
      operationId: events
      summary: Follow the events of the client; gateway/PROTOCOL.md lists their further fields
      responses:
        "200":
          description: Events.
          content: {text/event-stream: {x-item: {$ref: "#/components/schemas/ClientEvent"}}}
        default: {$ref: "#/components/responses/Problem"}
  /rooms:
    get:
      operationId: rooms.list
      summary: List the rooms
      responses:
        "200":
          description: Done.
          content: {application/json: {schema: {$ref: "#/components/schemas/Rooms"}}}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: rooms.create
      summary: Create a room, encrypted by default
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/NewRoom"}}}}
      responses:
        "200":
          description: Done.
          content: {application/json: {schema: {$ref: "#/components/schemas/Room"}}}
        default: {$ref: "#/components/responses/Problem"}
  /rooms/{room}:
    delete:
      operationId: rooms.delete
      summary: Delete a room
      parameters:
        - $ref: "#/components/parameters/room"
      responses:
        "200":
          description: Done.
          content: {application/json: {schema: {$ref: "#/components/schemas/Empty"}}}
        default: {$ref: "#/components/responses/Problem"}
  /rooms/{room}/join:
    post:
      operationId: rooms.join
      summary: Join a room, as any route that names it does
      parameters:
        - $ref: "#/components/parameters/room"
      responses:
        "200":
          description: Done.
          content: {application/json: {schema: {$ref: "#/components/schemas/Room"}}}
        default: {$ref: "#/components/responses/Problem"}
  /rooms/{room}/leave:
    post:
      operationId: rooms.leave
      summary: Leave a room
      parameters:
        - $ref: "#/components/parameters/room"
      responses:
        "200":
          description: Done.
          content: {application/json: {schema: {$ref: "#/components/schemas/Empty"}}}
        default: {$ref: "#/components/responses/Problem"}
  /rooms/{room}/rekey:
    post:
      operationId: rooms.rekey
      summary: Give a room a new key
      parameters:
        - $ref: "#/components/parameters/room"
      responses:
        "200":
          description: Done.
          content: {application/json: {schema: {$ref: "#/components/schemas/Empty"}}}
        default: {$ref: "#/components/responses/Problem"}
  /rooms/{room}/members:
    get:
      operationId: members.list
      summary: List the members
      parameters:
        - $ref: "#/components/parameters/room"
      responses:
        "200":
          description: Done.
          content: {application/json: {schema: {$ref: "#/components/schemas/Members"}}}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: members.invite
      summary: Invite an endpoint
      parameters:
        - $ref: "#/components/parameters/room"
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/NewMember"}}}}
      responses:
        "200":
          description: Done.
          content: {application/json: {schema: {$ref: "#/components/schemas/Member"}}}
        default: {$ref: "#/components/responses/Problem"}
  /rooms/{room}/members/{endpoint}:
    delete:
      operationId: members.remove
      summary: Remove a member
      parameters:
        - $ref: "#/components/parameters/room"
        - $ref: "#/components/parameters/endpoint"
      responses:
        "200":
          description: Done.
          content: {application/json: {schema: {$ref: "#/components/schemas/Removal"}}}
        default: {$ref: "#/components/responses/Problem"}
  /invitations:
    get:
      operationId: invitations.list
      summary: List the invitations; join or leave their rooms
      responses:
        "200":
          description: Done.
          content: {application/json: {schema: {$ref: "#/components/schemas/Invitations"}}}
        default: {$ref: "#/components/responses/Problem"}
  /invitations/accept:
    post:
      operationId: invitations.accept
      summary: Accept the invitations of these endpoints from now on
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/Inviters"}}}}
      responses:
        "200":
          description: Done.
          content: {application/json: {schema: {$ref: "#/components/schemas/Empty"}}}
        default: {$ref: "#/components/responses/Problem"}
  /strings:
    get:
      operationId: strings.list
      summary: List the invitation strings
      responses:
        "200":
          description: Done.
          content: {application/json: {schema: {$ref: "#/components/schemas/InvitationStrings"}}}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: strings.create
      summary: Make an invitation string; only this answer has the secret
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/NewString"}}}}
      responses:
        "200":
          description: Done.
          content: {application/json: {schema: {$ref: "#/components/schemas/InvitationString"}}}
        default: {$ref: "#/components/responses/Problem"}
  /strings/{id}:
    delete:
      operationId: strings.revoke
      summary: Revoke an invitation string
      parameters:
        - $ref: "#/components/parameters/id"
      responses:
        "200":
          description: Done.
          content: {application/json: {schema: {$ref: "#/components/schemas/InvitationString"}}}
        default: {$ref: "#/components/responses/Problem"}
  /rooms/{room}/messages:
    post:
      operationId: publish
      summary: Publish a message
      parameters:
        - $ref: "#/components/parameters/room"
      requestBody: {$ref: "#/components/requestBodies/Content"}
      responses:
        "200":
          description: Done.
          content: {application/json: {schema: {$ref: "#/components/schemas/Receipt"}}}
        default: {$ref: "#/components/responses/Problem"}
    get:
      operationId: subscribe
      summary: Follow the messages, by default from now
      parameters:
        - $ref: "#/components/parameters/room"
        - $ref: "#/components/parameters/from"
        - $ref: "#/components/parameters/after"
        - $ref: "#/components/parameters/ago_ms"
        - $ref: "#/components/parameters/max_age_ms"
        - $ref: "#/components/parameters/saved"
        - $ref: "#/components/parameters/Last-Event-ID"
      responses:
        "200":
          description: Events.
          content: {text/event-stream: {x-item: {$ref: "#/components/schemas/Message"}}}
        default: {$ref: "#/components/responses/Problem"}
  /rooms/{room}/history:
    get:
      operationId: history
      summary: Read the history up to its end, by default from the beginning
      parameters:
        - $ref: "#/components/parameters/room"
        - $ref: "#/components/parameters/from"
        - $ref: "#/components/parameters/after"
        - $ref: "#/components/parameters/ago_ms"
        - $ref: "#/components/parameters/max_age_ms"
        - $ref: "#/components/parameters/saved"
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/Last-Event-ID"
      responses:
        "200":
          description: Events.
          content: {text/event-stream: {x-item: {$ref: "#/components/schemas/Message"}}}
        default: {$ref: "#/components/responses/Problem"}
  /rooms/{room}/page:
    get:
      operationId: page
      summary: Get the newest messages before a cursor, oldest first
      parameters:
        - $ref: "#/components/parameters/room"
        - $ref: "#/components/parameters/before"
        - $ref: "#/components/parameters/limit"
      responses:
        "200":
          description: Done.
          content: {application/json: {schema: {$ref: "#/components/schemas/Page"}}}
        default: {$ref: "#/components/responses/Problem"}
  /rooms/{room}/calls/{service}:
    post:
      operationId: call
      summary: Call a service; closing the connection cancels
      parameters:
        - $ref: "#/components/parameters/room"
        - $ref: "#/components/parameters/service"
        - $ref: "#/components/parameters/timeout_ms"
        - $ref: "#/components/parameters/header"
        - $ref: "#/components/parameters/workers"
        - $ref: "#/components/parameters/idempotent"
        - $ref: "#/components/parameters/two_way"
      requestBody: {$ref: "#/components/requestBodies/Content"}
      responses:
        "200":
          description: |
            The bytes of the parts as they come, with the type of the first, for which the status waits. A later
            failure breaks the connection. With `Accept: text/event-stream`, events instead.
          content:
            "*/*": {}
            text/event-stream: {x-item: {$ref: "#/components/schemas/Part"}}
        "204": {description: The call has succeeded without a part.}
        default: {$ref: "#/components/responses/Problem"}
  /rooms/{room}/requests/{service}:
    post:
      operationId: request
      summary: Call a service and wait for the whole reply, 30 s by default
      parameters:
        - $ref: "#/components/parameters/room"
        - $ref: "#/components/parameters/service"
        - $ref: "#/components/parameters/timeout_ms"
        - $ref: "#/components/parameters/header"
        - $ref: "#/components/parameters/workers"
        - $ref: "#/components/parameters/idempotent"
      requestBody: {$ref: "#/components/requestBodies/Content"}
      responses:
        "200":
          description: Done.
          content: {application/json: {schema: {$ref: "#/components/schemas/Reply"}}}
        default: {$ref: "#/components/responses/Problem"}
  /rooms/{room}/serve/{service}:
    get:
      operationId: serve
      summary: Offer a service while this stream lasts; answer each call under /streams
      parameters:
        - $ref: "#/components/parameters/room"
        - $ref: "#/components/parameters/service"
        - $ref: "#/components/parameters/description"
        - $ref: "#/components/parameters/concurrency"
        - $ref: "#/components/parameters/allow"
      responses:
        "200":
          description: Events.
          content: {text/event-stream: {x-item: {$ref: "#/components/schemas/IncomingCall"}}}
        default: {$ref: "#/components/responses/Problem"}
  /rooms/{room}/present:
    get:
      operationId: present
      summary: List who is present
      parameters:
        - $ref: "#/components/parameters/room"
      responses:
        "200":
          description: Done.
          content: {application/json: {schema: {$ref: "#/components/schemas/Instances"}}}
        default: {$ref: "#/components/responses/Problem"}
  /rooms/{room}/presence:
    get:
      operationId: presence
      summary: Follow who comes and goes
      parameters:
        - $ref: "#/components/parameters/room"
      responses:
        "200":
          description: Events.
          content: {text/event-stream: {x-item: {$ref: "#/components/schemas/PresenceEvent"}}}
        default: {$ref: "#/components/responses/Problem"}
  /rooms/{room}/jobs:
    get:
      operationId: jobs.list
      summary: List the jobs
      parameters:
        - $ref: "#/components/parameters/room"
      responses:
        "200":
          description: Done.
          content: {application/json: {schema: {$ref: "#/components/schemas/Jobs"}}}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: jobs.submit
      summary: Submit a job
      parameters:
        - $ref: "#/components/parameters/room"
        - $ref: "#/components/parameters/job_service"
        - $ref: "#/components/parameters/key"
        - $ref: "#/components/parameters/lease_ms"
        - $ref: "#/components/parameters/attempts"
      requestBody: {$ref: "#/components/requestBodies/Content"}
      responses:
        "200":
          description: Done.
          content: {application/json: {schema: {$ref: "#/components/schemas/Job"}}}
        default: {$ref: "#/components/responses/Problem"}
  /rooms/{room}/jobs/{id}:
    get:
      operationId: jobs.get
      summary: Get a job
      parameters:
        - $ref: "#/components/parameters/room"
        - $ref: "#/components/parameters/id"
      responses:
        "200":
          description: Done.
          content: {application/json: {schema: {$ref: "#/components/schemas/Job"}}}
        default: {$ref: "#/components/responses/Problem"}
  /rooms/{room}/jobs/{id}/result:
    get:
      operationId: jobs.wait
      summary: Wait for the result of a job
      parameters:
        - $ref: "#/components/parameters/room"
        - $ref: "#/components/parameters/id"
        - $ref: "#/components/parameters/timeout_ms"
      responses:
        "200":
          description: Done.
          content: {application/json: {schema: {$ref: "#/components/schemas/JobResult"}}}
        default: {$ref: "#/components/responses/Problem"}
  /rooms/{room}/work/{service}:
    get:
      operationId: work
      summary: Take jobs while this stream lasts; finish each under /streams
      parameters:
        - $ref: "#/components/parameters/room"
        - $ref: "#/components/parameters/service"
        - $ref: "#/components/parameters/description"
        - $ref: "#/components/parameters/concurrency"
        - $ref: "#/components/parameters/allow"
      responses:
        "200":
          description: Events.
          content: {text/event-stream: {x-item: {$ref: "#/components/schemas/IncomingJob"}}}
        default: {$ref: "#/components/responses/Problem"}
  /streams/{stream}/ack:
    post:
      operationId: ack
      summary: Confirm the messages of a subscription with a saved position
      parameters:
        - $ref: "#/components/parameters/stream"
        - $ref: "#/components/parameters/seq"
      responses:
        "200":
          description: Done.
          content: {application/json: {schema: {$ref: "#/components/schemas/Empty"}}}
        default: {$ref: "#/components/responses/Problem"}
  /streams/{stream}/send:
    post:
      operationId: send
      summary: Send a part of a two-way or incoming call; answered when the other side has room
      parameters:
        - $ref: "#/components/parameters/stream"
      requestBody: {$ref: "#/components/requestBodies/Content"}
      responses:
        "200":
          description: Done.
          content: {application/json: {schema: {$ref: "#/components/schemas/Empty"}}}
        default: {$ref: "#/components/responses/Problem"}
  /streams/{stream}/finish:
    post:
      operationId: finish
      summary: End this side of a call, with an optional last part, or give the result of a job
      parameters:
        - $ref: "#/components/parameters/stream"
        - $ref: "#/components/parameters/error"
      requestBody: {$ref: "#/components/requestBodies/Content"}
      responses:
        "200":
          description: Done.
          content: {application/json: {schema: {$ref: "#/components/schemas/Empty"}}}
        default: {$ref: "#/components/responses/Problem"}
  /streams/{stream}:
    delete:
      operationId: cancel
      summary: Cancel a stream or an incoming call, or give up a job
      parameters:
        - $ref: "#/components/parameters/stream"
      responses:
        "200":
          description: Done.
          content: {application/json: {schema: {$ref: "#/components/schemas/Empty"}}}
        default: {$ref: "#/components/responses/Problem"}
components:
  securitySchemes:
    token: {type: http, scheme: bearer, description: The content of the token file.}
  requestBodies:
    Content:
      description: |
        At most 16 MiB, passed as they are, with Content-Type as their type. Curl's default,
        application/x-www-form-urlencoded, means text/plain if the bytes are UTF-8.
      content: {"*/*": {}}
  responses:
    Problem:
      description: |
        Decide by `code`. 400: a wrong request. 401: the token. 403: a foreign Host or Origin, or not allowed. 404, 409,
        413: as usual. 502: the worker or the bus has failed. 503: try again (`no-worker`, `busy`, `unreachable`).
        504: a deadline, or an unknown outcome. A node's refusal keeps its status. `ran` says whether a handler has run.
        `x-codes` lists the codes for each status, except those of nodes and handlers.
      x-codes:
        "400": [invalid-params, invalid-request]
        "401": [unauthorized]
        "403": [foreign-host, foreign-origin, not-allowed, removed, revoked]
        "404": [job-not-found, not-found, unknown-service, unknown-stream]
        "405": [method-not-allowed]
        "409": [ambiguous-room, cancelled, conflict, ended, state-in-use]
        "413": [too-large]
        "500": [internal, sealing, state-directory]
        "502": [abandoned, bad-options, dropped, failed, line-too-long, no-identity, outdated-library, parse-error,
          peer-lost, room-forged, room-forked, room-rolled-back, unexpected-answer, unknown-call, unknown-method,
          untrusted-node]
        "503": [busy, closed, no-worker, outbox-full, overloaded, too-slow, unreachable]
        "504": [deadline, expired, outcome-unknown]
        "505": [http-version]
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
  parameters:
    Last-Event-ID: {name: Last-Event-ID, in: header, schema: {type: string}, description: "Replaces `from`, `after` and `ago_ms`."}
    job_service: {name: service, in: query, required: true, schema: {type: string}}
    room: {name: room, in: path, required: true, schema: {type: string}, description: "A subject or an id."}
    endpoint: {name: endpoint, in: path, required: true, schema: {type: string}}
    id: {name: id, in: path, required: true, schema: {type: string}}
    service: {name: service, in: path, required: true, schema: {type: string}}
    stream: {name: stream, in: path, required: true, schema: {type: string}, description: "From the event `open`, or from an incoming call or job."}
    from: {name: from, in: query, schema: {type: string, enum: [now, beginning]}, description: "Give at most one of `from`, `after` and `ago_ms`."}
    after: {name: after, in: query, schema: {type: string}, description: "A cursor, or a position."}
    ago_ms: {name: ago_ms, in: query, schema: {type: integer, format: int64}}
    max_age_ms: {name: max_age_ms, in: query, schema: {type: integer, format: int64}, description: "Skips older messages."}
    saved: {name: saved, in: query, schema: {type: string}, description: "The name of a saved position, which wins over any other start. Only `ack` moves it, and at most 256 messages or 1 MiB come ahead of that."}
    limit: {name: limit, in: query, schema: {type: integer, format: int64}}
    before: {name: before, in: query, schema: {type: string}, description: "A cursor."}
    timeout_ms: {name: timeout_ms, in: query, schema: {type: integer, format: int64}, description: "0 is none."}
    header: {name: header, in: query, schema: {type: array, items: {type: string}}, description: "A header of the call, as NAME:VALUE."}
    workers: {name: workers, in: query, schema: {type: array, items: {type: string}}, description: "Only these endpoints may answer."}
    idempotent: {name: idempotent, in: query, schema: {type: boolean}, description: "Another worker may repeat it."}
    two_way: {name: two_way, in: query, schema: {type: boolean}, description: "Further parts follow by `send`, until `finish`. The answer is a stream of events."}
    description: {name: description, in: query, schema: {type: string}}
    concurrency: {name: concurrency, in: query, schema: {type: integer, format: int64}, description: "16 by default."}
    allow: {name: allow, in: query, schema: {type: array, items: {type: string}}, description: "Only these endpoints may use it."}
    key: {name: key, in: query, schema: {type: string}, description: "A second job with this key is the first."}
    lease_ms: {name: lease_ms, in: query, schema: {type: integer, format: int64}}
    attempts: {name: attempts, in: query, schema: {type: integer, format: int64}}
    seq: {name: seq, in: query, required: true, schema: {type: integer, format: int64}, description: "That of the last message that has been handled."}
    error: {name: error, in: query, schema: {type: string}, description: "Fails an incoming call or job with this code; the body is the message."}
  schemas:
    Empty:
      type: object
    Hello:
      type: object
      required: [protocol, version, endpoint, limits]
      properties:
        protocol: {type: integer, format: int64}
        version: {type: string}
        endpoint: {type: string}
        limits: {$ref: "#/components/schemas/Limits"}
    Limits:
      type: object
      required: [line_bytes, requests, request_bytes, streams, window_items, window_bytes]
      properties:
        line_bytes: {type: integer, format: int64}
        requests: {type: integer, format: int64}
        request_bytes: {type: integer, format: int64}
        streams: {type: integer, format: int64}
        window_items: {type: integer, format: int64}
        window_bytes: {type: integer, format: int64}
    History:
      type: object
      properties:
        max_age_ms: {type: integer, format: int64}
        max_bytes: {type: integer, format: int64}
    Room:
      type: object
      required: [room_id, subject, role, encrypted]
      properties:
        room_id: {type: string}
        subject: {type: string}
        role: {type: string, enum: [owner, member]}
        encrypted: {type: boolean}
        history: {$ref: "#/components/schemas/History"}
    Rooms:
      type: object
      required: [rooms]
      properties:
        rooms: {type: array, items: {$ref: "#/components/schemas/Room"}}
    NewRoom:
      type: object
      properties:
        subject: {type: string}
        encrypted: {type: boolean}
        history: {oneOf: [{type: boolean}, {$ref: "#/components/schemas/History"}]}
        name: {type: string}
    Member:
      type: object
      required: [endpoint, role]
      properties:
        endpoint: {type: string}
        role: {type: string, enum: [owner, member]}
        name: {type: string}
        revoked: {type: boolean}
    Members:
      type: object
      required: [members]
      properties:
        members: {type: array, items: {$ref: "#/components/schemas/Member"}}
        fingerprint: {type: string}
    NewMember:
      type: object
      required: [endpoint]
      properties:
        endpoint: {type: string}
        name: {type: string}
        role: {type: string, enum: [owner, member]}
    Removal:
      type: object
      required: [unconfirmed]
      properties:
        unconfirmed: {type: array, items: {type: string}}
    Invitation:
      type: object
      required: [room_id, subject, members]
      properties:
        room_id: {type: string}
        subject: {type: string}
        author: {type: string}
        members: {type: array, items: {$ref: "#/components/schemas/Member"}}
    Invitations:
      type: object
      required: [invitations]
      properties:
        invitations: {type: array, items: {$ref: "#/components/schemas/Invitation"}}
    Inviters:
      type: object
      required: [from]
      properties:
        from: {type: array, items: {type: string}}
    InvitationString:
      type: object
      required: [id, state, uses, expires_at, joined]
      properties:
        id: {type: string}
        state: {type: string, enum: [open, used, expired, revoked, void]}
        name: {type: string}
        room_id: {type: string}
        uses: {type: integer, format: int64}
        expires_at: {type: string, format: date-time}
        joined: {type: array, items: {type: string}}
        string: {type: string}
    InvitationStrings:
      type: object
      required: [strings]
      properties:
        strings: {type: array, items: {$ref: "#/components/schemas/InvitationString"}}
    NewString:
      type: object
      required: [name]
      properties:
        name: {type: string}
        room: {type: string}
        uses: {type: integer, format: int64}
        lifetime_ms: {type: integer, format: int64}
        admin: {type: boolean}
        urls: {type: array, items: {type: string}}
    Receipt:
      type: object
      required: [stored]
      properties:
        stored: {type: boolean}
        position: {type: integer, format: int64}
    Message:
      type: object
      required: [room_id, subject, id, mine, sent_at, replay, type]
      properties:
        room_id: {type: string}
        subject: {type: string}
        id: {type: string}
        sender: {type: string}
        sender_name: {type: string}
        mine: {type: boolean}
        sent_at: {type: string, format: date-time}
        replay: {type: boolean}
        after_loss: {type: boolean, description: Messages before this one have expired unread.}
        type: {type: string}
        text: {type: string}
        data: {type: string}
        position: {type: integer, format: int64}
        index: {type: integer, format: int64}
        cursor: {type: string}
        seq: {type: integer, format: int64}
    Page:
      type: object
      required: [messages, more]
      properties:
        messages: {type: array, items: {$ref: "#/components/schemas/Message"}}
        more: {type: boolean}
    Service:
      type: object
      required: [name, description, capacity, takes_jobs]
      properties:
        name: {type: string}
        description: {type: string}
        capacity: {type: integer, format: int64}
        takes_jobs: {type: boolean}
    Instance:
      type: object
      required: [id, endpoint, mine, services]
      properties:
        id: {type: string}
        endpoint: {type: string}
        name: {type: string}
        mine: {type: boolean}
        services: {type: array, items: {$ref: "#/components/schemas/Service"}}
    Instances:
      type: object
      required: [instances]
      properties:
        instances: {type: array, items: {$ref: "#/components/schemas/Instance"}}
    PresenceEvent:
      type: object
      required: [kind, instance, seq]
      properties:
        kind: {type: string, enum: [came, changed, went]}
        instance: {$ref: "#/components/schemas/Instance"}
        seq: {type: integer, format: int64}
    Reply:
      type: object
      required: [type, worker]
      properties:
        type: {type: string}
        text: {type: string}
        data: {type: string}
        worker: {$ref: "#/components/schemas/Instance"}
    Part:
      type: object
      required: [type, seq]
      properties:
        type: {type: string}
        text: {type: string}
        data: {type: string}
        seq: {type: integer, format: int64}
        stream: {type: string}
    IncomingCall:
      type: object
      required: [stream, service, caller, headers, seq]
      properties:
        stream: {type: string}
        service: {type: string}
        caller: {$ref: "#/components/schemas/Instance"}
        headers: {type: object, additionalProperties: {type: string}}
        time_left_ms: {type: integer, format: int64}
        seq: {type: integer, format: int64}
    Job:
      type: object
      required: [id, service, state, attempts, max_attempts, submitted_at, submitter]
      properties:
        id: {type: string}
        service: {type: string}
        key: {type: string}
        state: {type: string, enum: [waiting, running, done, failed, expired]}
        attempts: {type: integer, format: int64}
        max_attempts: {type: integer, format: int64}
        submitted_at: {type: string, format: date-time}
        submitter: {type: string}
        submitter_name: {type: string}
        worker: {type: string}
        worker_name: {type: string}
        error: {type: string}
    Jobs:
      type: object
      required: [jobs]
      properties:
        jobs: {type: array, items: {$ref: "#/components/schemas/Job"}}
    JobResult:
      type: object
      required: [type, worker, attempt]
      properties:
        type: {type: string}
        text: {type: string}
        data: {type: string}
        worker: {type: string}
        attempt: {type: integer, format: int64}
    IncomingJob:
      type: object
      required: [stream, id, service, attempt, submitter, type, seq]
      properties:
        stream: {type: string}
        id: {type: string}
        service: {type: string}
        attempt: {type: integer, format: int64}
        submitter: {type: string}
        submitter_name: {type: string}
        type: {type: string}
        text: {type: string}
        data: {type: string}
        seq: {type: integer, format: int64}
    ClientEvent:
      type: object
      required: [kind, seq]
      properties:
        kind: {type: string}
        room_id: {type: string}
        seq: {type: integer, format: int64}
    Problem:
      type: object
      required: [type, status, code, detail]
      properties:
        type: {type: string}
        status: {type: integer, format: int64}
        code: {type: string}
        detail: {type: string}
        ran: {type: string, enum: ["no", "yes", unknown]}
