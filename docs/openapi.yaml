openapi: 3.1.0
jsonSchemaDialect: https://json-schema.org/draft/2020-12/schema
info:
  title: unibus control plane
  version: "1"
  license:
    name: Apache-2.0
    identifier: Apache-2.0
  description: |
    Rooms, their members and sealed keys, and the allowlist of users, over HTTP and JSON.

    **Form.** Bodies are JSON in UTF-8 with snake_case names; the node reads them as JSON whatever `Content-Type` says.
    Times are RFC 3339 in UTC, to the millisecond. Binary values are base64url without padding. In a request, an unknown or
    duplicate field is refused, and so is a value of the wrong type; a field that is `null` counts as absent. Requests may have
    endpoints in lower or upper case, answers have them in upper case.

    **Later releases** may add fields to answers, so clients should ignore the fields that they do not know.

    **Limits.** The head of a request has at most 16 KiB, 64 fields and 32 parameters (400 `http-400`) and arrives within 10 s,
    otherwise the connection is closed without an answer. A body has at most 1 MiB (413 `body-too-large`) and each 128 KiB of it arrive within 10 s (408
    `request-timeout`); after either the connection is closed. JSON nests at most 6 levels deep and has at most
    20,000 values, more than any request needs (400 `malformed-json`). These limits apply to every route, also to those without a
    body, and so does 415 `content-coded` for a body with a `Content-Encoding`.

    **Errors** are RFC 9457 problems, `application/problem+json`, with a stable `code`; each operation lists its codes. The
    texts of `title` and `detail` are for people and may change. If a caller may not read a resource, the answer is the same as
    if it did not exist (404). The answer to an unknown path is 404 `no-such-route`, to a method that the path does not
    support 405 `method-not-allowed` with `Allow`. Every path that supports `GET` also supports `HEAD`. For other errors of
    the HTTP layer, the code is `http-` and the status: `http-400` for a head that cannot be read (a wrong percent-encoding, a malformed
    field, no `Host`) or an ambiguous length (two lengths, a `Transfer-Encoding` other than `chunked`, chunks with extensions or
    trailers), `http-505` for another version than HTTP/1.1 and HTTP/1.0. After these, and after any answer to a request that is
    still incomplete, the node closes the connection.

    **Retries.** 503 with `store-unavailable`, `quorum-unconfirmed`, `history-unavailable`, `files-unavailable`, `node-restarted`, `busy` or `not-ready`
    means that nothing was written: try again after the
    seconds in `Retry-After`, and sign each attempt anew. 503 `store-migrated` means that nothing was written, and that this node accepts no more writes:
    the control plane was migrated to a cluster, so use its nodes. 503 `outcome-unknown` means that the write may or may not have
    happened: read before you retry.

    **Restores.** The header `Unibus-Generation` of a response is `INSTALLATION.NUMBER`. The number is the time of the last import in milliseconds
    since 1970, or 0. If a request has that header with a higher number for the same installation, any path answers 503 `generation-superseded` and does nothing.
servers:
  - url: http://127.0.0.1:8420
security:
  - callerByName: []
tags:
  - name: rooms
    description: Rooms and their members.
  - name: keys
    description: Room keys, each sealed to one member. The node cannot open them.
  - name: users
    description: The allowlist.
  - name: invitations
    description: Public keys whose holders may join the bus or a room.
  - name: operations
    description: Health, state and metrics, for those who run the node.

paths:
  /rooms:
    get:
      operationId: listRooms
      tags: [rooms]
      summary: List all rooms
      description: For admins.
      parameters:
        - $ref: "#/components/parameters/PageLimit"
        - $ref: "#/components/parameters/Cursor"
        - $ref: "#/components/parameters/Usage"
      responses:
        "200":
          description: All rooms, ordered by room id.
          headers:
            Link: { $ref: "#/components/headers/NextPage" }
            Unibus-Next-Cursor: { $ref: "#/components/headers/NextCursor" }
          content:
            application/json:
              schema:
                type: array
                items: { $ref: "#/components/schemas/ShownRoom" }
        "400": { $ref: "#/components/responses/MalformedParameter" }
        "401": { $ref: "#/components/responses/CallerUnknown" }
        "403": { $ref: "#/components/responses/AdminOnly" }
        "421": { $ref: "#/components/responses/HostNotAllowed" }
        "429": { $ref: "#/components/responses/TooManyRequests" }
        "500": { $ref: "#/components/responses/Failed" }
        "503": { $ref: "#/components/responses/Unavailable" }
    post:
      operationId: createRoom
      tags: [rooms]
      summary: Create a room
      description: |
        For any active user, who becomes its owner and first member. A room is encrypted unless `policy` says otherwise. For an
        encrypted room, `keys` holds exactly one key: that of epoch 1, sealed to the creator. `link` is the first link of the
        room's chain of members, signed by the creator; the room gets the id in that link.
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: "#/components/schemas/CreateRoom" }
            examples:
              encrypted:
                value:
                  room_id: g1k6d7w3rm0f9c5yj8q2h4xznae
                  subject: team.chat
                  link: AAx1bmlidXMgcm9vbSBsaW5rIHYx
                  keys: { UDXU4RCSJNZOIQHZNWXHXORDPRTGNJAHAHFRGZNEEJCPQTT2M7NLCNF4: c2VhbGVkIHRvIG1l }
              unencrypted:
                value: { subject: team.news, policy: { encrypted: false } }
      responses:
        "201":
          description: The room.
          headers: { Location: { $ref: "#/components/headers/Location" } }
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Room" }
              examples:
                created:
                  value:
                    room_id: g1k6d7w3rm0f9c5yj8q2h4xznae
                    subject: team.chat
                    epoch: 1
                    policy: { encrypted: true }
                    owner: UDXU4RCSJNZOIQHZNWXHXORDPRTGNJAHAHFRGZNEEJCPQTT2M7NLCNF4
                    rekey_required: false
                    created_at: "2026-11-21T08:50:00Z"
                    updated_at: "2026-11-21T08:50:00Z"
        "400": { $ref: "#/components/responses/MalformedBody" }
        "401": { $ref: "#/components/responses/CallerUnknown" }
        "403": { $ref: "#/components/responses/CallerRevoked" }
        "408": { $ref: "#/components/responses/BodyTooSlow" }
        "409":
          description: |
            The room id or the subject is in use, or the id was that of a deleted room: `room-exists`, `subject-taken`. The
            histories of all rooms would exceed their limit: `history-full`. Those of the caller, or its rooms, would: `user-limit`.
            A node of the cluster is not known to read the link of a new queue: `nodes-outdated`.
          content:
            application/problem+json:
              schema:
                title: CreateRoomConflictProblem
                allOf:
                  - $ref: "#/components/schemas/Problem"
                  - properties: { code: { enum: [room-exists, subject-taken, history-full, user-limit, nodes-outdated] } }
        "413": { $ref: "#/components/responses/BodyTooLarge" }
        "415": { $ref: "#/components/responses/ContentCoded" }
        "421": { $ref: "#/components/responses/HostNotAllowed" }
        "422": { $ref: "#/components/responses/KeysDoNotCoverMembers" }
        "429": { $ref: "#/components/responses/TooManyRequests" }
        "500": { $ref: "#/components/responses/Failed" }
        "503": { $ref: "#/components/responses/WriteUnavailable" }

  /rooms/{room}:
    parameters:
      - $ref: "#/components/parameters/Room"
    get:
      operationId: getRoom
      tags: [rooms]
      summary: Read a room
      description: For its members.
      parameters:
        - $ref: "#/components/parameters/Usage"
      responses:
        "200":
          description: The room.
          content:
            application/json:
              schema: { $ref: "#/components/schemas/ShownRoom" }
        "400": { $ref: "#/components/responses/MalformedParameter" }
        "401": { $ref: "#/components/responses/CallerUnknown" }
        "403": { $ref: "#/components/responses/CallerRevoked" }
        "404": { $ref: "#/components/responses/RoomNotFound" }
        "421": { $ref: "#/components/responses/HostNotAllowed" }
        "429": { $ref: "#/components/responses/TooManyRequests" }
        "500": { $ref: "#/components/responses/Failed" }
        "503": { $ref: "#/components/responses/Unavailable" }

    delete:
      operationId: deleteRoom
      tags: [rooms]
      summary: Delete a room
      description: |
        For its owners, and for admins. Also deletes its members, keys, links and history, ends live subscriptions, and frees its subject. The id cannot
        be used again: requests for it fail with `room-deleted`.
      responses:
        "204":
          description: The room was deleted. No body.
        "400": { $ref: "#/components/responses/MalformedParameter" }
        "401": { $ref: "#/components/responses/CallerUnknown" }
        "403": { $ref: "#/components/responses/OwnerOnly" }
        "404": { $ref: "#/components/responses/RoomNotFound" }
        "421": { $ref: "#/components/responses/HostNotAllowed" }
        "429": { $ref: "#/components/responses/TooManyRequests" }
        "500": { $ref: "#/components/responses/Failed" }
        "503": { $ref: "#/components/responses/WriteUnavailable" }

  /rooms/{room}/members:
    parameters:
      - $ref: "#/components/parameters/Room"
    get:
      operationId: listMembers
      tags: [rooms]
      summary: List the members of a room
      description: For its members.
      parameters:
        - $ref: "#/components/parameters/PageLimit"
        - $ref: "#/components/parameters/Cursor"
      responses:
        "200":
          description: All members, ordered by endpoint.
          headers:
            Link: { $ref: "#/components/headers/NextPage" }
            Unibus-Next-Cursor: { $ref: "#/components/headers/NextCursor" }
          content:
            application/json:
              schema:
                type: array
                items: { $ref: "#/components/schemas/ListedMember" }
        "400": { $ref: "#/components/responses/MalformedParameter" }
        "401": { $ref: "#/components/responses/CallerUnknown" }
        "403": { $ref: "#/components/responses/CallerRevoked" }
        "404": { $ref: "#/components/responses/RoomNotFound" }
        "421": { $ref: "#/components/responses/HostNotAllowed" }
        "429": { $ref: "#/components/responses/TooManyRequests" }
        "500": { $ref: "#/components/responses/Failed" }
        "503": { $ref: "#/components/responses/Unavailable" }
    post:
      operationId: inviteMember
      tags: [rooms]
      summary: Make an endpoint a member
      description: |
        For owners. `epoch` is the epoch that the inviter knows: the invitation fails if the room is at a later one. In an
        encrypted room, `sealed_key` is the key of that epoch sealed to the invited endpoint, and `link` adds the endpoint with
        its role; in other rooms both are absent. An encrypted room that has no chain must be adopted first, by a rekey.
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: "#/components/schemas/Invite" }
            examples:
              member:
                value:
                  endpoint: UAIJLQYNNQQICTQ5SN4PZ6TY7DSTLKE4PUAS4UFEWFJJNB7IFFVRHBNY
                  epoch: 1
                  sealed_key: c2VhbGVkIHRvIHlvdQ
                  link: AAx1bmlidXMgcm9vbSBsaW5rIHYx
      responses:
        "201":
          description: The new member.
          headers: { Location: { $ref: "#/components/headers/Location" } }
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Member" }
        "400": { $ref: "#/components/responses/MalformedBody" }
        "401": { $ref: "#/components/responses/CallerUnknown" }
        "403": { $ref: "#/components/responses/OwnerOnly" }
        "404": { $ref: "#/components/responses/RoomNotFound" }
        "408": { $ref: "#/components/responses/BodyTooSlow" }
        "409":
          description: |
            The room does not have the state that the request expects. `epoch-conflict` (with `current_epoch`), `chain-conflict` (the link does
            not follow the last one, which is in `head`), `member-exists`,
            `rekey-required` (a member has left since the last rekey), `room-full` (it has 6,000 members), `user-revoked`
            (the invited endpoint was revoked).
          content:
            application/problem+json:
              schema:
                title: InviteMemberConflictProblem
                allOf:
                  - $ref: "#/components/schemas/Problem"
                  - properties: { code: { enum: [epoch-conflict, chain-conflict, member-exists, rekey-required, room-full, user-revoked] } }
        "413": { $ref: "#/components/responses/BodyTooLarge" }
        "415": { $ref: "#/components/responses/ContentCoded" }
        "421": { $ref: "#/components/responses/HostNotAllowed" }
        "422": { $ref: "#/components/responses/KeysDoNotCoverMembers" }
        "429": { $ref: "#/components/responses/TooManyRequests" }
        "500": { $ref: "#/components/responses/Failed" }
        "503": { $ref: "#/components/responses/WriteUnavailable" }

  /rooms/{room}/members/{endpoint}:
    parameters:
      - $ref: "#/components/parameters/Room"
      - $ref: "#/components/parameters/Endpoint"
    delete:
      operationId: removeMember
      tags: [rooms]
      summary: Remove a member, or leave
      description: |
        For owners, and for members who leave. An encrypted room then requires a rekey before anybody can be invited; to remove and
        rekey in one step, use `/rooms/{room}/rekey`. In a room with a signed chain, the body has the link that removes the
        endpoint; in other rooms it may be left out.
      requestBody:
        required: false
        content:
          application/json:
            schema: { $ref: "#/components/schemas/RemoveMember" }
      responses:
        "204":
          description: The endpoint is not a member any more. No body.
        "400": { $ref: "#/components/responses/MalformedBody" }
        "401": { $ref: "#/components/responses/CallerUnknown" }
        "403": { $ref: "#/components/responses/OwnerOnly" }
        "404": { $ref: "#/components/responses/RoomOrMemberNotFound" }
        "408": { $ref: "#/components/responses/BodyTooSlow" }
        "409":
          description: |
            The endpoint is the last owner of the room: `last-owner`. Or the link does not follow the last one, which is in `head`:
            `chain-conflict`. Or the owner to whom the room would pass cannot take it: `user-limit`.
          content:
            application/problem+json:
              schema:
                title: RemoveMemberConflictProblem
                allOf:
                  - $ref: "#/components/schemas/Problem"
                  - properties: { code: { enum: [last-owner, chain-conflict, user-limit] } }
        "413": { $ref: "#/components/responses/BodyTooLarge" }
        "415": { $ref: "#/components/responses/ContentCoded" }
        "421": { $ref: "#/components/responses/HostNotAllowed" }
        "422": { $ref: "#/components/responses/LinkDoesNotMatch" }
        "429": { $ref: "#/components/responses/TooManyRequests" }
        "500": { $ref: "#/components/responses/Failed" }
        "503": { $ref: "#/components/responses/WriteUnavailable" }

  /rooms/{room}/rekey:
    parameters:
      - $ref: "#/components/parameters/Room"
    post:
      operationId: rekeyRoom
      tags: [keys]
      summary: Give a room a new key
      description: |
        For owners. `epoch` is the current epoch plus one. `keys` holds the new key, sealed to exactly the remaining members. The
        same step removes the members in `remove`. `link` signs all of this. If two rekeys compete, one succeeds completely and
        the other fails with `epoch-conflict`. In an encrypted room that has no chain yet, the link is the first one, and lists
        the remaining members.
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: "#/components/schemas/Rekey" }
            examples:
              removing:
                value:
                  epoch: 2
                  keys: { UDXU4RCSJNZOIQHZNWXHXORDPRTGNJAHAHFRGZNEEJCPQTT2M7NLCNF4: c2VhbGVkIHRvIG1l }
                  remove: [UAIJLQYNNQQICTQ5SN4PZ6TY7DSTLKE4PUAS4UFEWFJJNB7IFFVRHBNY]
                  link: AAx1bmlidXMgcm9vbSBsaW5rIHYx
      responses:
        "200":
          description: The room, at its new epoch.
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Room" }
        "400": { $ref: "#/components/responses/MalformedBody" }
        "401": { $ref: "#/components/responses/CallerUnknown" }
        "403": { $ref: "#/components/responses/OwnerOnly" }
        "404": { $ref: "#/components/responses/RoomOrMemberNotFound" }
        "408": { $ref: "#/components/responses/BodyTooSlow" }
        "409":
          description: |
            The room does not have the state that the request expects. `epoch-conflict` (with `current_epoch`), `chain-conflict` (the link does
            not follow the last one, which is in `head`), `last-owner` (`remove` names all owners), `room-not-encrypted`,
            `user-limit` (the owner to whom the room would pass cannot take it). A link that raises the limits of the history can also get
            `history-full` and `user-limit`, and `nodes-outdated` while a node of the cluster is not known to support that. The upgrade of a queue can get the last too.
          content:
            application/problem+json:
              schema:
                title: RekeyRoomConflictProblem
                allOf:
                  - $ref: "#/components/schemas/Problem"
                  - properties: { code: { enum: [epoch-conflict, chain-conflict, last-owner, room-not-encrypted, user-limit, nodes-outdated, history-full] } }
              examples:
                conflict:
                  value:
                    type: urn:unibus:problem:epoch-conflict
                    title: Conflict
                    status: 409
                    code: epoch-conflict
                    detail: "The room is at epoch 2: read the room again before you retry."
                    current_epoch: 2
        "413": { $ref: "#/components/responses/BodyTooLarge" }
        "415": { $ref: "#/components/responses/ContentCoded" }
        "421": { $ref: "#/components/responses/HostNotAllowed" }
        "422": { $ref: "#/components/responses/KeysDoNotCoverMembers" }
        "429": { $ref: "#/components/responses/TooManyRequests" }
        "500": { $ref: "#/components/responses/Failed" }
        "503": { $ref: "#/components/responses/WriteUnavailable" }

  /rooms/{room}/links:
    parameters:
      - $ref: "#/components/parameters/Room"
    get:
      operationId: listLinks
      tags: [rooms]
      summary: Read the signed chain of a room's members
      description: |
        For its members. Links never change. `docs/internals/crypto.md` describes their format, and the rules for consecutive links.
      parameters:
        - name: from
          in: query
          description: The number of the first link; 1 when absent.
          schema: { type: integer, format: int64, minimum: 1, default: 1 }
      responses:
        "200":
          description: |
            Links in the order of their numbers, at most 500 and at most about 1 MiB in total. The list is empty if the chain has
            no link from that number on, or the room has no chain.
          content:
            application/json:
              schema: { $ref: "#/components/schemas/RoomLinks" }
        "400": { $ref: "#/components/responses/MalformedParameter" }
        "401": { $ref: "#/components/responses/CallerUnknown" }
        "403": { $ref: "#/components/responses/CallerRevoked" }
        "404": { $ref: "#/components/responses/RoomNotFound" }
        "421": { $ref: "#/components/responses/HostNotAllowed" }
        "429": { $ref: "#/components/responses/TooManyRequests" }
        "500": { $ref: "#/components/responses/Failed" }
        "503": { $ref: "#/components/responses/Unavailable" }

  /rooms/{room}/history:
    parameters:
      - $ref: "#/components/parameters/Room"
    get:
      operationId: readHistory
      tags: [rooms]
      summary: Read the history of a room
      description: |
        For its members, if the room's policy has a history. Messages have sequence numbers from 1 on, without gaps; the oldest are
        deleted by age and size. Frames of epochs for which the caller has no sealed key are left out, such as those of epochs
        before its invitation. A new member can read the earlier messages of the current epoch; rekey the room first to prevent
        that. To read the next page, set `after` to `Unibus-Through-Sequence`, until that reaches
        `Unibus-Last-Sequence`. The history of a queue is its log, which leaves out no epoch and is trimmed up to a checkpoint.
      parameters:
        - name: after
          in: query
          description: Return only messages after this sequence; 0, for all messages, when absent.
          schema: { type: integer, format: int64, minimum: 0, default: 0 }
        - name: limit
          in: query
          description: Maximum number of records. A page also ends at 4 MiB of messages, but never before its first record.
          schema: { type: integer, minimum: 1, maximum: 1000, default: 1000 }
      responses:
        "200":
          description: |
            Records in order. A page can be empty although more messages follow: compare `Unibus-Through-Sequence` with
            `Unibus-Last-Sequence`. The format is JSON lines if `Accept` has `application/x-ndjson`, otherwise binary. A binary record consists of its sequence (8 bytes; all numbers are big endian), the time of storage
            in milliseconds since 1970 (8), the length of its `Nats-Msg-Id` (2; 0 without one), that id in ASCII, the length of the
            message (4), and the message.
          headers:
            Unibus-First-Sequence:
              required: true
              description: Sequence of the oldest message in the history when the request began; one more than the last if it was empty.
              schema: { type: integer, format: int64 }
            Unibus-Last-Sequence:
              required: true
              description: Sequence of the newest message at that time, according to the leader of the history; 0 if there was none yet.
              schema: { type: integer, format: int64 }
            Unibus-Lost-Sequences:
              description: |
                Ascending ranges of sequences that a damaged disk may have lost, such as `4-6,9-9`; absent without any. The page covers
                them, except that the first range can end directly before `Unibus-First-Sequence`.
              schema: { type: string }
            Unibus-Restored-Sequence:
              description: The last sequence that the last import has brought; absent if there was none. Later sequences may have been used before it.
              schema: { type: integer, format: int64 }
            Unibus-Shared-History:
              description: Present if the history shares a stream. It is `full` while the node drops new messages for lack of space.
              schema: { type: string, enum: [open, full] }
            Unibus-Through-Sequence:
              description: Last sequence that this page covers. The page has all messages up to there that the caller may read.
              schema: { type: integer, format: int64 }
          content:
            application/vnd.unibus.history:
              schema: { type: string, format: binary }
            application/x-ndjson:
              schema: { type: string }
              x-line-schema: { $ref: "#/components/schemas/HistoryRecord" }
              example: '{"sequence":17,"time":"2026-11-28T12:00:00.123Z","id":"c0ffee","data":"aGVsbG8"}'
        "400": { $ref: "#/components/responses/MalformedParameter" }
        "401": { $ref: "#/components/responses/CallerUnknown" }
        "403": { $ref: "#/components/responses/CallerRevoked" }
        "404": { $ref: "#/components/responses/RoomNotFound" }
        "409":
          description: The room keeps no history. `room-without-history`.
          content:
            application/problem+json:
              schema:
                title: ReadHistoryConflictProblem
                allOf:
                  - $ref: "#/components/schemas/Problem"
                  - properties: { code: { enum: [room-without-history] } }
        "421": { $ref: "#/components/responses/HostNotAllowed" }
        "429": { $ref: "#/components/responses/TooManyRequests" }
        "500": { $ref: "#/components/responses/Failed" }
        "503":
          description: |
            The history cannot be read now; try again. `history-unavailable` (no server sent it in time), `busy` (too many
            histories are being read), `quorum-unconfirmed`, `store-unavailable`; `store-migrated`, `node-restarted` as elsewhere.
          headers: { Retry-After: { $ref: "#/components/headers/RetryAfter" } }
          content:
            application/problem+json:
              schema:
                title: ReadHistoryUnavailableProblem
                allOf:
                  - $ref: "#/components/schemas/Problem"
                  - properties:
                      code:
                        type: string
                        enum: [history-unavailable, busy, quorum-unconfirmed, store-unavailable, store-migrated, node-restarted]

  /rooms/{room}/checkpoints:
    parameters:
      - $ref: "#/components/parameters/Room"
    get:
      operationId: listCheckpoints
      tags: [rooms]
      summary: List the checkpoints of a queue
      description: |
        For its members. The log has every frame after each listed checkpoint. The list is never stale, and has at most 32 entries.
      parameters:
        - name: salvage
          in: query
          description: |
            With `true`, a damaged queue lists the checkpoints that it still has, instead of `queue-damaged`. They may be incomplete,
            and the log may lack frames after them. Where the uploader is not known any more, the name has the caller.
          schema: { type: boolean, default: false }
      responses:
        "200":
          description: The checkpoints, by ascending position.
          content:
            application/json:
              schema:
                title: CheckpointList
                type: object
                required: [checkpoints]
                properties:
                  checkpoints:
                    type: array
                    description: Names of the form `POSITION-DIGEST-UPLOADER`. The digest is the SHA-256 of the manifest, in hexadecimal.
                    items: { type: string }
        "400": { $ref: "#/components/responses/MalformedQueueRequest" }
        "401": { $ref: "#/components/responses/CallerUnknown" }
        "403": { $ref: "#/components/responses/CallerRevoked" }
        "404": { $ref: "#/components/responses/QueuePartNotFound" }
        "409": { $ref: "#/components/responses/QueueConflict" }
        "421": { $ref: "#/components/responses/HostNotAllowed" }
        "429": { $ref: "#/components/responses/TooManyRequests" }
        "500": { $ref: "#/components/responses/Failed" }
        "503": { $ref: "#/components/responses/QueueUnavailable" }
    post:
      operationId: uploadCheckpoint
      tags: [rooms]
      summary: Upload a part of a checkpoint
      description: |
        For members of a queue. An upload is the manifest, followed by the sealed state. Send its parts in order, to any node. Each
        part may be repeated. The last one makes the checkpoint visible. An upload is dropped after two minutes without progress, or
        when other uploads need its space.
      parameters:
        - name: upload
          in: query
          required: true
          description: A random id, the same for all parts.
          schema: { type: string, pattern: "^[0-9a-f]{32}$" }
        - name: size
          in: query
          required: true
          description: The number of bytes in all parts.
          schema: { type: integer, minimum: 1 }
        - name: part
          in: query
          description: The index of the part. Each part but the last has 262,144 bytes.
          schema: { type: integer, minimum: 0, default: 0 }
      requestBody:
        required: true
        content:
          application/octet-stream:
            schema: { type: string, format: binary }
      responses:
        "204":
          description: The part is stored.
        "400": { $ref: "#/components/responses/MalformedQueueRequest" }
        "401": { $ref: "#/components/responses/CallerUnknown" }
        "403":
          description: The caller is no active user, or may serve nothing in this queue (`right-missing`).
          content:
            application/problem+json:
              schema:
                title: UploadCheckpointForbiddenProblem
                allOf:
                  - $ref: "#/components/schemas/Problem"
                  - properties: { code: { enum: [right-missing, user-unknown, user-revoked] } }
        "404": { $ref: "#/components/responses/QueuePartNotFound" }
        "408": { $ref: "#/components/responses/BodyTooSlow" }
        "409": { $ref: "#/components/responses/QueueConflict" }
        "413": { $ref: "#/components/responses/BodyTooLarge" }
        "415": { $ref: "#/components/responses/ContentCoded" }
        "421": { $ref: "#/components/responses/HostNotAllowed" }
        "429": { $ref: "#/components/responses/TooManyRequests" }
        "500": { $ref: "#/components/responses/Failed" }
        "503": { $ref: "#/components/responses/QueueUnavailable" }

  /rooms/{room}/checkpoints/{checkpoint}:
    parameters:
      - $ref: "#/components/parameters/Room"
      - name: checkpoint
        in: path
        required: true
        description: A name from the list of checkpoints.
        schema: { type: string }
    get:
      operationId: readCheckpoint
      tags: [rooms]
      summary: Read a part of a checkpoint
      description: For members of a queue. The parts are those that were uploaded.
      parameters:
        - name: part
          in: query
          description: The index of the part. Each part but the last has 262,144 bytes.
          schema: { type: integer, minimum: 0, default: 0 }
      responses:
        "200":
          description: The part.
          headers:
            Unibus-Upload:
              required: true
              description: The id of the upload. Parts with different ids do not belong together.
              schema: { type: string }
            Unibus-Upload-Size:
              required: true
              description: The number of bytes in all parts.
              schema: { type: integer }
          content:
            application/octet-stream:
              schema: { type: string, format: binary }
        "400": { $ref: "#/components/responses/MalformedQueueRequest" }
        "401": { $ref: "#/components/responses/CallerUnknown" }
        "403": { $ref: "#/components/responses/CallerRevoked" }
        "404": { $ref: "#/components/responses/QueuePartNotFound" }
        "409": { $ref: "#/components/responses/QueueConflict" }
        "421": { $ref: "#/components/responses/HostNotAllowed" }
        "429": { $ref: "#/components/responses/TooManyRequests" }
        "500": { $ref: "#/components/responses/Failed" }
        "503": { $ref: "#/components/responses/QueueUnavailable" }

  /rooms/{room}/files:
    parameters:
      - $ref: "#/components/parameters/Room"
    get:
      operationId: listFiles
      tags: [rooms]
      summary: List the files of a room
      description: For its members. The list has the complete files that no queue holds, by ascending id.
      parameters:
        - name: all
          in: query
          description: Also lists unfinished uploads and the files that a queue holds.
          schema: { type: boolean, default: false }
        - name: after
          in: query
          description: The field `next` of the previous page.
          schema: { $ref: "#/components/schemas/FileId" }
        - name: limit
          in: query
          description: The most files in the page.
          schema: { type: integer, minimum: 1, maximum: 100, default: 100 }
      responses:
        "200":
          description: A page of files.
          content:
            application/json:
              schema: { $ref: "#/components/schemas/FilePage" }
        "400": { $ref: "#/components/responses/MalformedFileRequest" }
        "401": { $ref: "#/components/responses/CallerUnknown" }
        "403": { $ref: "#/components/responses/CallerRevoked" }
        "404": { $ref: "#/components/responses/FileNotFound" }
        "421": { $ref: "#/components/responses/HostNotAllowed" }
        "429": { $ref: "#/components/responses/TooManyRequests" }
        "500": { $ref: "#/components/responses/Failed" }
        "503": { $ref: "#/components/responses/FilesUnavailable" }

  /rooms/{room}/files/{id}:
    parameters:
      - $ref: "#/components/parameters/Room"
      - $ref: "#/components/parameters/StoredFile"
    put:
      operationId: reserveFile
      tags: [rooms]
      summary: Reserve the space of a file
      description: For members. A repetition names the missing chunks, so an upload can resume at any node.
      parameters:
        - name: new_job
          in: query
          description: The file is the content of a new job. Beside other held files, it must leave a quarter of each limit free.
          schema: { type: boolean, default: false }
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: "#/components/schemas/FileReservation" }
      responses:
        "200":
          description: The file is reserved.
          content:
            application/json:
              schema: { $ref: "#/components/schemas/FileStatus" }
        "400": { $ref: "#/components/responses/MalformedFileRequest" }
        "401": { $ref: "#/components/responses/CallerUnknown" }
        "403": { $ref: "#/components/responses/FileForbidden" }
        "404": { $ref: "#/components/responses/FileNotFound" }
        "408": { $ref: "#/components/responses/BodyTooSlow" }
        "409": { $ref: "#/components/responses/FileConflict" }
        "413": { $ref: "#/components/responses/BodyTooLarge" }
        "415": { $ref: "#/components/responses/ContentCoded" }
        "421": { $ref: "#/components/responses/HostNotAllowed" }
        "429": { $ref: "#/components/responses/TooManyRequests" }
        "500": { $ref: "#/components/responses/Failed" }
        "503": { $ref: "#/components/responses/FilesUnavailable" }
    get:
      operationId: getFile
      tags: [rooms]
      summary: Read the status of a file
      description: For members. The answer is never stale.
      responses:
        "200":
          description: The status.
          content:
            application/json:
              schema: { $ref: "#/components/schemas/FileStatus" }
        "400": { $ref: "#/components/responses/MalformedFileRequest" }
        "401": { $ref: "#/components/responses/CallerUnknown" }
        "403": { $ref: "#/components/responses/CallerRevoked" }
        "404": { $ref: "#/components/responses/FileNotFound" }
        "421": { $ref: "#/components/responses/HostNotAllowed" }
        "429": { $ref: "#/components/responses/TooManyRequests" }
        "500": { $ref: "#/components/responses/Failed" }
        "503": { $ref: "#/components/responses/FilesUnavailable" }
    delete:
      operationId: deleteFile
      tags: [rooms]
      summary: Delete a file or end its upload
      description: For its sender and the owners of the room.
      responses:
        "204":
          description: The file is deleted.
        "400": { $ref: "#/components/responses/MalformedFileRequest" }
        "401": { $ref: "#/components/responses/CallerUnknown" }
        "403": { $ref: "#/components/responses/FileForbidden" }
        "404": { $ref: "#/components/responses/FileNotFound" }
        "421": { $ref: "#/components/responses/HostNotAllowed" }
        "429": { $ref: "#/components/responses/TooManyRequests" }
        "500": { $ref: "#/components/responses/Failed" }
        "503": { $ref: "#/components/responses/FilesUnavailable" }

  /rooms/{room}/files/{id}/chunks/{chunk}:
    parameters:
      - $ref: "#/components/parameters/Room"
      - $ref: "#/components/parameters/StoredFile"
      - $ref: "#/components/parameters/Chunk"
    put:
      operationId: writeChunk
      tags: [rooms]
      summary: Store a chunk
      description: For the sender. Chunks have 1 to 262,160 bytes, come in any order, and may be repeated with the same bytes.
      requestBody:
        required: true
        content:
          application/octet-stream:
            schema: { type: string, format: binary }
      responses:
        "204":
          description: The chunk is stored.
        "400": { $ref: "#/components/responses/MalformedFileRequest" }
        "401": { $ref: "#/components/responses/CallerUnknown" }
        "403": { $ref: "#/components/responses/FileForbidden" }
        "404": { $ref: "#/components/responses/FileNotFound" }
        "408": { $ref: "#/components/responses/BodyTooSlow" }
        "409": { $ref: "#/components/responses/FileConflict" }
        "413": { $ref: "#/components/responses/BodyTooLarge" }
        "415": { $ref: "#/components/responses/ContentCoded" }
        "421": { $ref: "#/components/responses/HostNotAllowed" }
        "429": { $ref: "#/components/responses/TooManyRequests" }
        "500": { $ref: "#/components/responses/Failed" }
        "503": { $ref: "#/components/responses/FilesUnavailable" }
    get:
      operationId: readChunk
      tags: [rooms]
      summary: Read a chunk of a complete file
      description: For members.
      responses:
        "200":
          description: The chunk.
          content:
            application/octet-stream:
              schema: { type: string, format: binary }
        "400": { $ref: "#/components/responses/MalformedFileRequest" }
        "401": { $ref: "#/components/responses/CallerUnknown" }
        "403": { $ref: "#/components/responses/CallerRevoked" }
        "404": { $ref: "#/components/responses/FileNotFound" }
        "409": { $ref: "#/components/responses/FileConflict" }
        "421": { $ref: "#/components/responses/HostNotAllowed" }
        "429": { $ref: "#/components/responses/TooManyRequests" }
        "500": { $ref: "#/components/responses/Failed" }
        "503": { $ref: "#/components/responses/FilesUnavailable" }

  /rooms/{room}/files/{id}/complete:
    parameters:
      - $ref: "#/components/parameters/Room"
      - $ref: "#/components/parameters/StoredFile"
    post:
      operationId: completeFile
      tags: [rooms]
      summary: Complete a file
      description: For the sender, after all chunks. The lifetime of the file begins. A repetition keeps the first descriptor.
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: "#/components/schemas/FileCompletion" }
      responses:
        "200":
          description: The file is complete.
          content:
            application/json:
              schema: { $ref: "#/components/schemas/FileStatus" }
        "400": { $ref: "#/components/responses/MalformedFileRequest" }
        "401": { $ref: "#/components/responses/CallerUnknown" }
        "403": { $ref: "#/components/responses/FileForbidden" }
        "404": { $ref: "#/components/responses/FileNotFound" }
        "408": { $ref: "#/components/responses/BodyTooSlow" }
        "409": { $ref: "#/components/responses/FileConflict" }
        "413": { $ref: "#/components/responses/BodyTooLarge" }
        "415": { $ref: "#/components/responses/ContentCoded" }
        "421": { $ref: "#/components/responses/HostNotAllowed" }
        "429": { $ref: "#/components/responses/TooManyRequests" }
        "500": { $ref: "#/components/responses/Failed" }
        "503": { $ref: "#/components/responses/FilesUnavailable" }

  /rooms/{room}/files/{id}/attach:
    parameters:
      - $ref: "#/components/parameters/Room"
      - $ref: "#/components/parameters/StoredFile"
    post:
      operationId: attachFile
      tags: [rooms]
      summary: Attach a held file to the log of its queue
      description: For the sender. Only a checkpoint at or after the position can free the file. The position never falls.
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: "#/components/schemas/FileAttachment" }
      responses:
        "204":
          description: The file is attached.
        "400": { $ref: "#/components/responses/MalformedFileRequest" }
        "401": { $ref: "#/components/responses/CallerUnknown" }
        "403": { $ref: "#/components/responses/FileForbidden" }
        "404": { $ref: "#/components/responses/FileNotFound" }
        "408": { $ref: "#/components/responses/BodyTooSlow" }
        "409": { $ref: "#/components/responses/FileConflict" }
        "413": { $ref: "#/components/responses/BodyTooLarge" }
        "415": { $ref: "#/components/responses/ContentCoded" }
        "421": { $ref: "#/components/responses/HostNotAllowed" }
        "429": { $ref: "#/components/responses/TooManyRequests" }
        "500": { $ref: "#/components/responses/Failed" }
        "503": { $ref: "#/components/responses/FilesUnavailable" }

  /rooms/{room}/frames:
    parameters:
      - $ref: "#/components/parameters/Room"
    get:
      operationId: readFrames
      tags: [rooms]
      summary: Read frames of a queue by their positions
      description: |
        For its members. The frames come from the log, or from those that were kept when it was trimmed. A kept frame has no id, and
        has the time at which it was copied. A position that the log has not reached gets `history-unavailable`.
      parameters:
        - name: positions
          in: query
          required: true
          description: 1 to 128 ascending positions, separated by commas.
          schema: { type: string }
      responses:
        "200":
          description: Records in the formats of a history. The answer ends after about 2 MiB, but covers at least the first position.
          headers:
            Unibus-Through-Sequence:
              required: true
              description: The last position that the answer covers. A frame up to there that it lacks is gone.
              schema: { type: integer, format: int64 }
          content:
            application/vnd.unibus.history:
              schema: { type: string, format: binary }
            application/x-ndjson:
              schema: { type: string }
              x-line-schema: { $ref: "#/components/schemas/HistoryRecord" }
        "400": { $ref: "#/components/responses/MalformedQueueRequest" }
        "401": { $ref: "#/components/responses/CallerUnknown" }
        "403": { $ref: "#/components/responses/CallerRevoked" }
        "404": { $ref: "#/components/responses/QueuePartNotFound" }
        "409": { $ref: "#/components/responses/QueueConflict" }
        "421": { $ref: "#/components/responses/HostNotAllowed" }
        "429": { $ref: "#/components/responses/TooManyRequests" }
        "500": { $ref: "#/components/responses/Failed" }
        "503": { $ref: "#/components/responses/QueueUnavailable" }

  /rooms/{room}/keys/{endpoint}:
    parameters:
      - $ref: "#/components/parameters/Room"
      - $ref: "#/components/parameters/Endpoint"
    get:
      operationId: getKey
      tags: [keys]
      summary: Read the caller's own sealed key
      description: For the endpoint itself, as a member. A sealed key never changes.
      parameters:
        - name: epoch
          in: query
          description: The epoch of the key; the room's current one when absent.
          schema: { $ref: "#/components/schemas/Epoch" }
      responses:
        "200":
          description: The key of that epoch, sealed to the endpoint.
          content:
            application/json:
              schema: { $ref: "#/components/schemas/RoomKey" }
        "400": { $ref: "#/components/responses/MalformedParameter" }
        "401": { $ref: "#/components/responses/CallerUnknown" }
        "403": { $ref: "#/components/responses/CallerRevoked" }
        "404":
          description: |
            The key does not exist, or the caller may not read it. `room-not-found` (or the caller is not a member), `room-deleted`,
            `key-not-found` (no key for that epoch, or the key of another endpoint).
          content:
            application/problem+json:
              schema:
                title: GetKeyNotFoundProblem
                allOf:
                  - $ref: "#/components/schemas/Problem"
                  - properties: { code: { enum: [room-not-found, room-deleted, key-not-found] } }
        "421": { $ref: "#/components/responses/HostNotAllowed" }
        "429": { $ref: "#/components/responses/TooManyRequests" }
        "500": { $ref: "#/components/responses/Failed" }
        "503": { $ref: "#/components/responses/Unavailable" }

  /members/{endpoint}/rooms:
    parameters:
      - $ref: "#/components/parameters/Endpoint"
    get:
      operationId: listRoomsOfMember
      tags: [rooms]
      summary: List the rooms of an endpoint
      description: For the endpoint itself, and for admins.
      parameters:
        - $ref: "#/components/parameters/PageLimit"
        - $ref: "#/components/parameters/Cursor"
        - $ref: "#/components/parameters/Usage"
        - name: rooms
          in: query
          description: Limits the list to these rooms, given as 1 to 50 ids with commas between them.
          schema: { type: string, pattern: "^[A-Za-z0-9_-]{1,64}(,[A-Za-z0-9_-]{1,64}){0,49}$" }
      responses:
        "200":
          description: All its rooms, ordered by room id; empty if the endpoint is not a member of any.
          headers:
            Link: { $ref: "#/components/headers/NextPage" }
            Unibus-Next-Cursor: { $ref: "#/components/headers/NextCursor" }
          content:
            application/json:
              schema:
                type: array
                items: { $ref: "#/components/schemas/MemberRoom" }
        "400": { $ref: "#/components/responses/MalformedParameter" }
        "401": { $ref: "#/components/responses/CallerUnknown" }
        "403": { $ref: "#/components/responses/CallerRevoked" }
        "404":
          description: The caller is neither the endpoint nor an admin. `member-not-found`.
          content:
            application/problem+json:
              schema:
                title: ListRoomsOfMemberNotFoundProblem
                allOf:
                  - $ref: "#/components/schemas/Problem"
                  - properties: { code: { enum: [member-not-found] } }
        "421": { $ref: "#/components/responses/HostNotAllowed" }
        "429": { $ref: "#/components/responses/TooManyRequests" }
        "500": { $ref: "#/components/responses/Failed" }
        "503": { $ref: "#/components/responses/Unavailable" }

  /nodes:
    get:
      operationId: listNodes
      tags: [rooms]
      summary: List the nodes of the bus
      description: |
        For any active user. Lists the node that answers and, in a cluster, the other nodes that it has heard from in the last
        seconds.
      responses:
        "200":
          description: The nodes, ordered by name.
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Nodes" }
              example:
                nodes:
                  - { name: n1, http: "https://bus1.example:8420", nats: "tls://bus1.example:4222" }
        "400": { $ref: "#/components/responses/MalformedParameter" }
        "401": { $ref: "#/components/responses/CallerUnknown" }
        "403": { $ref: "#/components/responses/CallerRevoked" }
        "421": { $ref: "#/components/responses/HostNotAllowed" }
        "429": { $ref: "#/components/responses/TooManyRequests" }
        "500": { $ref: "#/components/responses/Failed" }
        "503": { $ref: "#/components/responses/Unavailable" }

  /nodes/{node}:
    parameters:
      - name: node
        in: path
        required: true
        description: The name of the node, or `id:` and the id of its server if the other nodes have forgotten its name.
        schema: { type: string }
    delete:
      operationId: removeNode
      tags: [operations]
      summary: Remove a node that is gone for good
      description: |
        For admins. The other nodes take over its replicas as soon as there is a node that has none yet. The answer does not
        wait for that. Before you stop another node, wait until `GET /status` has shown each bucket with `quorum`, not
        `replicating`, and without the removed node among its `replicas`, and no history `replicating`.
      responses:
        "204": { description: The node was removed. }
        "400": { $ref: "#/components/responses/MalformedParameter" }
        "401": { $ref: "#/components/responses/CallerUnknown" }
        "403": { $ref: "#/components/responses/AdminOnly" }
        "404":
          description: The cluster has no such node. `node-not-found`.
          content:
            application/problem+json:
              schema:
                title: RemoveNodeNotFoundProblem
                allOf:
                  - $ref: "#/components/schemas/Problem"
                  - properties: { code: { enum: [node-not-found] } }
        "409":
          description: The node is alive. `node-alive`.
          content:
            application/problem+json:
              schema:
                title: RemoveNodeConflictProblem
                allOf:
                  - $ref: "#/components/schemas/Problem"
                  - properties: { code: { enum: [node-alive] } }
        "421": { $ref: "#/components/responses/HostNotAllowed" }
        "429": { $ref: "#/components/responses/TooManyRequests" }
        "500": { $ref: "#/components/responses/Failed" }
        "503": { $ref: "#/components/responses/WriteUnavailable" }

  /users:
    get:
      operationId: listUsers
      tags: [users]
      summary: List the allowlist
      description: For admins.
      parameters:
        - $ref: "#/components/parameters/PageLimit"
        - $ref: "#/components/parameters/Cursor"
      responses:
        "200":
          description: All users, active and revoked, ordered by endpoint.
          headers:
            Link: { $ref: "#/components/headers/NextPage" }
            Unibus-Next-Cursor: { $ref: "#/components/headers/NextCursor" }
          content:
            application/json:
              schema:
                type: array
                items: { $ref: "#/components/schemas/User" }
        "400": { $ref: "#/components/responses/MalformedParameter" }
        "401": { $ref: "#/components/responses/CallerUnknown" }
        "403": { $ref: "#/components/responses/AdminOnly" }
        "421": { $ref: "#/components/responses/HostNotAllowed" }
        "429": { $ref: "#/components/responses/TooManyRequests" }
        "500": { $ref: "#/components/responses/Failed" }
        "503": { $ref: "#/components/responses/Unavailable" }
    post:
      operationId: addUser
      tags: [users]
      summary: Put an endpoint on the allowlist
      description: |
        For admins. Create the first admin on the host of the node, with `unibus invite --name NAME --admin`.
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: "#/components/schemas/AddUser" }
            examples:
              member:
                value: { endpoint: UAIJLQYNNQQICTQ5SN4PZ6TY7DSTLKE4PUAS4UFEWFJJNB7IFFVRHBNY, handle: bob }
      responses:
        "201":
          description: The user.
          headers: { Location: { $ref: "#/components/headers/Location" } }
          content:
            application/json:
              schema: { $ref: "#/components/schemas/User" }
        "400": { $ref: "#/components/responses/MalformedBody" }
        "401": { $ref: "#/components/responses/CallerUnknown" }
        "403": { $ref: "#/components/responses/AdminOnly" }
        "408": { $ref: "#/components/responses/BodyTooSlow" }
        "409":
          description: |
            The endpoint is on the allowlist already, active or revoked (`user-exists`), or another user, active or revoked, has the
            handle, regardless of case (`handle-taken`).
          content:
            application/problem+json:
              schema:
                title: AddUserConflictProblem
                allOf:
                  - $ref: "#/components/schemas/Problem"
                  - properties: { code: { enum: [user-exists, handle-taken] } }
        "413": { $ref: "#/components/responses/BodyTooLarge" }
        "415": { $ref: "#/components/responses/ContentCoded" }
        "421": { $ref: "#/components/responses/HostNotAllowed" }
        "429": { $ref: "#/components/responses/TooManyRequests" }
        "500": { $ref: "#/components/responses/Failed" }
        "503": { $ref: "#/components/responses/WriteUnavailable" }

  /users/{endpoint}:
    parameters:
      - $ref: "#/components/parameters/Endpoint"
    get:
      operationId: getUser
      tags: [users]
      summary: Read a user
      description: For admins, and for the endpoint itself.
      responses:
        "200":
          description: The user.
          content:
            application/json:
              schema: { $ref: "#/components/schemas/User" }
        "400": { $ref: "#/components/responses/MalformedParameter" }
        "401": { $ref: "#/components/responses/CallerUnknown" }
        "403": { $ref: "#/components/responses/CallerRevoked" }
        "404": { $ref: "#/components/responses/UserNotFound" }
        "421": { $ref: "#/components/responses/HostNotAllowed" }
        "429": { $ref: "#/components/responses/TooManyRequests" }
        "500": { $ref: "#/components/responses/Failed" }
        "503": { $ref: "#/components/responses/Unavailable" }

  /users/{endpoint}/rename:
    parameters:
      - $ref: "#/components/parameters/Endpoint"
    post:
      operationId: renameUser
      tags: [users]
      summary: Give a user another handle
      description: |
        For admins. If the user has this handle already, nothing changes. A revoked user keeps its handle until it is renamed.
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: "#/components/schemas/RenameUser" }
            examples:
              other:
                value: { handle: bob.b }
      responses:
        "200":
          description: The user, renamed.
          content:
            application/json:
              schema: { $ref: "#/components/schemas/User" }
        "400": { $ref: "#/components/responses/MalformedBody" }
        "401": { $ref: "#/components/responses/CallerUnknown" }
        "403": { $ref: "#/components/responses/AdminOnly" }
        "404": { $ref: "#/components/responses/UserNotFound" }
        "408": { $ref: "#/components/responses/BodyTooSlow" }
        "409":
          description: Another user, active or revoked, has the handle, regardless of case. `handle-taken`.
          content:
            application/problem+json:
              schema:
                title: RenameUserConflictProblem
                allOf:
                  - $ref: "#/components/schemas/Problem"
                  - properties: { code: { enum: [handle-taken] } }
        "413": { $ref: "#/components/responses/BodyTooLarge" }
        "415": { $ref: "#/components/responses/ContentCoded" }
        "421": { $ref: "#/components/responses/HostNotAllowed" }
        "429": { $ref: "#/components/responses/TooManyRequests" }
        "500": { $ref: "#/components/responses/Failed" }
        "503": { $ref: "#/components/responses/WriteUnavailable" }

  /users/{endpoint}/revoke:
    parameters:
      - $ref: "#/components/parameters/Endpoint"
    post:
      operationId: revokeUser
      tags: [users]
      summary: Revoke a user, for ever
      description: For admins. No body. If the user is revoked already, nothing changes.
      responses:
        "200":
          description: The user, revoked.
          content:
            application/json:
              schema: { $ref: "#/components/schemas/User" }
        "400": { $ref: "#/components/responses/MalformedParameter" }
        "401": { $ref: "#/components/responses/CallerUnknown" }
        "403": { $ref: "#/components/responses/AdminOnly" }
        "404": { $ref: "#/components/responses/UserNotFound" }
        "409":
          description: The user is the last active admin. `last-admin`.
          content:
            application/problem+json:
              schema:
                title: RevokeUserConflictProblem
                allOf:
                  - $ref: "#/components/schemas/Problem"
                  - properties: { code: { enum: [last-admin] } }
        "421": { $ref: "#/components/responses/HostNotAllowed" }
        "429": { $ref: "#/components/responses/TooManyRequests" }
        "500": { $ref: "#/components/responses/Failed" }
        "503": { $ref: "#/components/responses/WriteUnavailable" }

  /bus:
    get:
      operationId: bus
      tags: [operations]
      summary: The bus, as NATS over WebSocket
      description: Anyone; clients log in within NATS. An `Origin` must be the node's own, or one of `--bus-origins`.
      security: []
      responses:
        "101": { description: The connection is a WebSocket to the bus. }
        "403": { $ref: "#/components/responses/BusRefused" }
        "421": { $ref: "#/components/responses/HostNotAllowed" }
        "426": { $ref: "#/components/responses/BusRefused" }
        "429": { $ref: "#/components/responses/BusRefused" }
        "500": { $ref: "#/components/responses/Failed" }
        "503": { $ref: "#/components/responses/Busy" }

  /invitations:
    get:
      operationId: listInvitations
      tags: [invitations]
      summary: List invitations
      description: The caller's own; for admins, those of everybody.
      parameters:
        - $ref: "#/components/parameters/PageLimit"
        - $ref: "#/components/parameters/Cursor"
      responses:
        "200":
          description: The invitations, ordered by id; at most 200 on a page.
          headers:
            Link: { $ref: "#/components/headers/NextPage" }
            Unibus-Next-Cursor: { $ref: "#/components/headers/NextCursor" }
          content:
            application/json:
              schema:
                type: array
                items: { $ref: "#/components/schemas/Invitation" }
        "400": { $ref: "#/components/responses/MalformedParameter" }
        "401": { $ref: "#/components/responses/CallerUnknown" }
        "403": { $ref: "#/components/responses/CallerRevoked" }
        "421": { $ref: "#/components/responses/HostNotAllowed" }
        "429": { $ref: "#/components/responses/TooManyRequests" }
        "500": { $ref: "#/components/responses/Failed" }
        "503": { $ref: "#/components/responses/Unavailable" }
    post:
      operationId: registerInvitation
      tags: [invitations]
      summary: Register an invitation
      description: For owners of its room. With a handle or the role admin, only for admins. Harmless to repeat.
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: "#/components/schemas/InvitationTerms" }
      responses:
        "201":
          description: The invitation.
          headers: { Location: { $ref: "#/components/headers/Location" } }
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Invitation" }
        "400": { $ref: "#/components/responses/MalformedBody" }
        "401": { $ref: "#/components/responses/CallerUnknown" }
        "403":
          description: The caller may not give what the invitation gives, or was refused as a user. `admin-only`, `owner-only`, `user-revoked`, `user-unknown`.
          content:
            application/problem+json:
              schema:
                title: RegisterInvitationForbiddenProblem
                allOf:
                  - $ref: "#/components/schemas/Problem"
                  - properties: { code: { enum: [admin-only, owner-only, user-revoked, user-unknown] } }
        "404": { $ref: "#/components/responses/RoomNotFound" }
        "408": { $ref: "#/components/responses/BodyTooSlow" }
        "409":
          description: A user has the handle (`handle-taken`), another invitation has the id (`invitation-exists`), or the caller has too many (`user-limit`).
          content:
            application/problem+json:
              schema:
                title: RegisterInvitationConflictProblem
                allOf:
                  - $ref: "#/components/schemas/Problem"
                  - properties: { code: { enum: [handle-taken, invitation-exists, user-limit] } }
        "413": { $ref: "#/components/responses/BodyTooLarge" }
        "415": { $ref: "#/components/responses/ContentCoded" }
        "421": { $ref: "#/components/responses/HostNotAllowed" }
        "429": { $ref: "#/components/responses/TooManyRequests" }
        "500": { $ref: "#/components/responses/Failed" }
        "503": { $ref: "#/components/responses/WriteUnavailable" }

  /invitations/{invitation}:
    parameters:
      - $ref: "#/components/parameters/Invitation"
    get:
      operationId: getInvitation
      tags: [invitations]
      summary: Read an invitation with its uses
      description: For its inviter and admins.
      responses:
        "200":
          description: The invitation.
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Invitation" }
        "400": { $ref: "#/components/responses/MalformedParameter" }
        "401": { $ref: "#/components/responses/CallerUnknown" }
        "403": { $ref: "#/components/responses/CallerRevoked" }
        "404": { $ref: "#/components/responses/InvitationUnknown" }
        "421": { $ref: "#/components/responses/HostNotAllowed" }
        "429": { $ref: "#/components/responses/TooManyRequests" }
        "500": { $ref: "#/components/responses/Failed" }
        "503": { $ref: "#/components/responses/Unavailable" }

  /invitations/{invitation}/revoke:
    parameters:
      - $ref: "#/components/parameters/Invitation"
    post:
      operationId: revokeInvitation
      tags: [invitations]
      summary: Revoke an invitation, for ever
      description: For its inviter and admins. No body. Who has joined stays. If it has ended already, nothing changes.
      responses:
        "200":
          description: The invitation.
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Invitation" }
        "400": { $ref: "#/components/responses/MalformedParameter" }
        "401": { $ref: "#/components/responses/CallerUnknown" }
        "403": { $ref: "#/components/responses/CallerRevoked" }
        "404": { $ref: "#/components/responses/InvitationUnknown" }
        "421": { $ref: "#/components/responses/HostNotAllowed" }
        "429": { $ref: "#/components/responses/TooManyRequests" }
        "500": { $ref: "#/components/responses/Failed" }
        "503": { $ref: "#/components/responses/WriteUnavailable" }

  /invitations/{invitation}/void:
    parameters:
      - $ref: "#/components/parameters/Invitation"
    post:
      operationId: voidInvitation
      tags: [invitations]
      summary: End an invitation because a member was removed or has lost a right
      description: Like a revocation, but joiners get `invitation-void`.
      responses:
        "200":
          description: The invitation.
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Invitation" }
        "400": { $ref: "#/components/responses/MalformedParameter" }
        "401": { $ref: "#/components/responses/CallerUnknown" }
        "403": { $ref: "#/components/responses/CallerRevoked" }
        "404": { $ref: "#/components/responses/InvitationUnknown" }
        "421": { $ref: "#/components/responses/HostNotAllowed" }
        "429": { $ref: "#/components/responses/TooManyRequests" }
        "500": { $ref: "#/components/responses/Failed" }
        "503": { $ref: "#/components/responses/WriteUnavailable" }

  /invitations/{invitation}/redeem:
    parameters:
      - $ref: "#/components/parameters/Invitation"
    post:
      operationId: redeemInvitation
      tags: [invitations]
      summary: Use an invitation
      description: |
        For whoever has its key; the caller need not be on the allowlist. Counts one use for each endpoint, then adds or promotes the user as
        the terms say. A repetition succeeds until the invitation is revoked or void. After 20 unknown invitations of one address in a
        minute, further ones get 429.
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: "#/components/schemas/InvitationProof" }
      responses:
        "200":
          description: The use is counted.
          content:
            application/json:
              schema: { $ref: "#/components/schemas/RedeemAnswer" }
        "400": { $ref: "#/components/responses/MalformedBody" }
        "401": { $ref: "#/components/responses/CallerUnknown" }
        "403":
          description: The caller was revoked (`user-revoked`), is no user while the invitation adds none (`invitation-for-users`), or is one already (`invitation-for-guests`).
          content:
            application/problem+json:
              schema:
                title: RedeemInvitationForbiddenProblem
                allOf:
                  - $ref: "#/components/schemas/Problem"
                  - properties: { code: { enum: [user-revoked, invitation-for-users, invitation-for-guests] } }
        "404": { $ref: "#/components/responses/InvitationUnknown" }
        "408": { $ref: "#/components/responses/BodyTooSlow" }
        "409":
          description: |
            `invitation-expired`, `invitation-used`, `invitation-revoked`; `invitation-void`, also when its inviter could no longer make it;
            `user-revoked`, when the caller was revoked just now.
          content:
            application/problem+json:
              schema:
                title: RedeemInvitationConflictProblem
                allOf:
                  - $ref: "#/components/schemas/Problem"
                  - properties: { code: { enum: [invitation-expired, invitation-used, invitation-revoked, invitation-void, user-revoked] } }
        "413": { $ref: "#/components/responses/BodyTooLarge" }
        "415": { $ref: "#/components/responses/ContentCoded" }
        "421": { $ref: "#/components/responses/HostNotAllowed" }
        "429": { $ref: "#/components/responses/TooManyRequests" }
        "500": { $ref: "#/components/responses/Failed" }
        "503": { $ref: "#/components/responses/WriteUnavailable" }

  /peers:
    get:
      operationId: searchPeers
      tags: [operations]
      summary: Search who is connected to any node
      description: For admins, and for clients with the token in `host.token`. Ordered by handle; `q` is looked for in handle, endpoint, node, way and address.
      security: [{ callerByName: [] }, { hostToken: [] }]
      parameters:
        - $ref: "#/components/parameters/Search"
        - $ref: "#/components/parameters/Offset"
        - { name: limit, in: query, description: The most entries., schema: { type: integer, minimum: 1, maximum: 20000, default: 50 } }
      responses:
        "200":
          description: A page, which may be some seconds old.
          content:
            application/json:
              schema: { $ref: "#/components/schemas/PeerPage" }
        "400": { $ref: "#/components/responses/MalformedParameter" }
        "401": { $ref: "#/components/responses/CallerUnknown" }
        "403": { $ref: "#/components/responses/AdminOnly" }
        "421": { $ref: "#/components/responses/HostNotAllowed" }
        "429": { $ref: "#/components/responses/TooManyRequests" }
        "500": { $ref: "#/components/responses/Failed" }
        "503": { $ref: "#/components/responses/Unavailable" }

  /overview/rooms:
    get:
      operationId: searchRooms
      tags: [operations]
      summary: Search all rooms
      description: For admins, and for clients with the token in `host.token`. Ordered by subject; `q` is looked for in subject and id.
      security: [{ callerByName: [] }, { hostToken: [] }]
      parameters:
        - $ref: "#/components/parameters/Search"
        - $ref: "#/components/parameters/Offset"
        - { name: limit, in: query, description: The most entries., schema: { type: integer, minimum: 1, maximum: 200, default: 50 } }
      responses:
        "200":
          description: A page, which may be some seconds old.
          content:
            application/json:
              schema: { $ref: "#/components/schemas/RoomPage" }
        "400": { $ref: "#/components/responses/MalformedParameter" }
        "401": { $ref: "#/components/responses/CallerUnknown" }
        "403": { $ref: "#/components/responses/AdminOnly" }
        "421": { $ref: "#/components/responses/HostNotAllowed" }
        "429": { $ref: "#/components/responses/TooManyRequests" }
        "500": { $ref: "#/components/responses/Failed" }
        "503": { $ref: "#/components/responses/Unavailable" }

  /overview/users:
    get:
      operationId: searchUsers
      tags: [operations]
      summary: Search all users
      description: For admins, and for clients with the token in `host.token`. Ordered by handle; `q` is looked for in handle, endpoint, role and status.
      security: [{ callerByName: [] }, { hostToken: [] }]
      parameters:
        - $ref: "#/components/parameters/Search"
        - $ref: "#/components/parameters/Offset"
        - { name: limit, in: query, description: The most entries., schema: { type: integer, minimum: 1, maximum: 200, default: 50 } }
      responses:
        "200":
          description: A page, which may be some seconds old.
          content:
            application/json:
              schema: { $ref: "#/components/schemas/UserPage" }
        "400": { $ref: "#/components/responses/MalformedParameter" }
        "401": { $ref: "#/components/responses/CallerUnknown" }
        "403": { $ref: "#/components/responses/AdminOnly" }
        "421": { $ref: "#/components/responses/HostNotAllowed" }
        "429": { $ref: "#/components/responses/TooManyRequests" }
        "500": { $ref: "#/components/responses/Failed" }
        "503": { $ref: "#/components/responses/Unavailable" }

  /livez:
    get:
      operationId: livez
      tags: [operations]
      summary: Whether the process answers at all
      security: []
      responses:
        "200":
          description: The process answers.
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Liveness" }
        "421": { $ref: "#/components/responses/HostNotAllowed" }
        "500": { $ref: "#/components/responses/Failed" }
        "503": { $ref: "#/components/responses/Busy" }

  /readyz:
    get:
      operationId: readyz
      tags: [operations]
      summary: Whether the node is ready
      description: >-
        A node is ready if it has just stored a write durably, its bus answers, and no missing route makes it send its peers to
        other nodes. A report is at most half a second old.
      security: []
      parameters:
        - name: verbose
          in: query
          description: If present, with or without a value, the answer also lists the checks.
          allowEmptyValue: true
          schema: { type: string }
      responses:
        "200":
          description: The node is ready.
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Readiness" }
        "421": { $ref: "#/components/responses/HostNotAllowed" }
        "500": { $ref: "#/components/responses/Failed" }
        "503":
          description: The node is not ready; `checks` has the reasons. `not-ready`, `busy`.
          headers: { Retry-After: { $ref: "#/components/headers/RetryAfter" } }
          content:
            application/problem+json:
              schema:
                title: ReadyzUnavailableProblem
                allOf:
                  - $ref: "#/components/schemas/Problem"
                  - properties: { code: { enum: [not-ready, busy] } }

  /console/activity:
    get:
      operationId: activity
      tags: [operations]
      summary: The traffic of the node in the last 15 minutes
      description: For admins, and for clients with the token in `host.token`.
      security: [{ callerByName: [] }, { hostToken: [] }]
      responses:
        "200":
          description: The samples since the node's start, or the last 180.
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Activity" }
        "400": { $ref: "#/components/responses/MalformedParameter" }
        "401": { $ref: "#/components/responses/CallerUnknown" }
        "403": { $ref: "#/components/responses/AdminOnly" }
        "421": { $ref: "#/components/responses/HostNotAllowed" }
        "429": { $ref: "#/components/responses/TooManyRequests" }
        "500": { $ref: "#/components/responses/Failed" }
        "503": { $ref: "#/components/responses/Unavailable" }

  /console/audit:
    get:
      operationId: auditLines
      tags: [operations]
      summary: The lines of the node's audit log, newest first
      description: |
        For admins, and for clients with the token in `host.token`. One request reads at most 4 MiB of the
        log, so a page can be short or empty and still have `next`.
      security: [{ callerByName: [] }, { hostToken: [] }]
      parameters:
        - name: q
          in: query
          description: A part of the line, in any case, or the handle of a user whom the line names.
          schema: { type: string, maxLength: 200 }
        - name: before
          in: query
          description: The `next` of the previous page.
          schema: { type: string }
        - name: limit
          in: query
          schema: { type: integer, minimum: 1, maximum: 200, default: 50 }
      responses:
        "200":
          description: One page.
          content:
            application/json:
              schema: { $ref: "#/components/schemas/AuditPage" }
        "400": { $ref: "#/components/responses/MalformedParameter" }
        "401": { $ref: "#/components/responses/CallerUnknown" }
        "403": { $ref: "#/components/responses/AdminOnly" }
        "421": { $ref: "#/components/responses/HostNotAllowed" }
        "429": { $ref: "#/components/responses/TooManyRequests" }
        "500": { $ref: "#/components/responses/Failed" }
        "503": { $ref: "#/components/responses/Unavailable" }

  /openapi.yaml:
    get:
      operationId: openApi
      tags: [operations]
      summary: This description
      security: []
      responses:
        "200":
          description: OpenAPI 3.1 in YAML.
          content:
            application/yaml:
              schema: { type: string }
        "421": { $ref: "#/components/responses/HostNotAllowed" }
        "500": { $ref: "#/components/responses/Failed" }
        "503": { $ref: "#/components/responses/Busy" }

  /nodes/{node}/safe-to-stop:
    parameters:
      - name: node
        in: path
        required: true
        description: The name of the node, or `id:` and the id of its server.
        schema: { type: string }
    get:
      operationId: safeToStop
      tags: [operations]
      summary: Whether every bucket and history keeps its quorum without a node
      description: For admins, and for clients with the token in `host.token`. The servers are asked anew; a replica that is missing or behind does not count.
      parameters:
        - name: lease
          in: query
          description: With `true`, a yes also keeps the other nodes from beginning a repair for a minute.
          schema: { type: boolean, default: false }
      security: [{ callerByName: [] }, { hostToken: [] }]
      responses:
        "200":
          description: The verdict.
          content:
            application/json:
              schema: { $ref: "#/components/schemas/StopVerdict" }
        "400": { $ref: "#/components/responses/MalformedParameter" }
        "401": { $ref: "#/components/responses/CallerUnknown" }
        "403": { $ref: "#/components/responses/AdminOnly" }
        "404":
          description: The cluster has no such node. `node-not-found`.
          content:
            application/problem+json:
              schema:
                title: SafeToStopNodeNotFoundProblem
                allOf:
                  - $ref: "#/components/schemas/Problem"
                  - properties: { code: { enum: [node-not-found] } }
        "421": { $ref: "#/components/responses/HostNotAllowed" }
        "429": { $ref: "#/components/responses/TooManyRequests" }
        "500": { $ref: "#/components/responses/Failed" }
        "503": { $ref: "#/components/responses/Unavailable" }

  /status:
    get:
      operationId: status
      tags: [operations]
      summary: The state of the node
      description: >-
        For admins, and for clients with the token in `host.token`. Other programs on the node's host get it without names of users,
        rooms and peers. If the node has an admin listener, as with `--http-names` or `--admin`, they must ask that listener.
      security: [{}, { callerByName: [] }, { hostToken: [] }]
      responses:
        "200":
          description: The state.
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Status" }
        "400": { $ref: "#/components/responses/MalformedParameter" }
        "401": { $ref: "#/components/responses/CallerUnknown" }
        "403": { $ref: "#/components/responses/AdminOnly" }
        "421": { $ref: "#/components/responses/HostNotAllowed" }
        "429": { $ref: "#/components/responses/TooManyRequests" }
        "500": { $ref: "#/components/responses/Failed" }
        "503": { $ref: "#/components/responses/Unavailable" }

  /metrics:
    get:
      operationId: metrics
      tags: [operations]
      summary: The metrics of the node
      description: For those who may read `/status`, and for clients with the token of `--metrics-token`. No label names a user, a room or a peer.
      security: [{}, { callerByName: [] }, { hostToken: [] }, { metricsToken: [] }]
      responses:
        "200":
          description: The Prometheus text format.
          content:
            text/plain:
              schema: { type: string }
        "400": { $ref: "#/components/responses/MalformedParameter" }
        "401": { $ref: "#/components/responses/CallerUnknown" }
        "403": { $ref: "#/components/responses/AdminOnly" }
        "421": { $ref: "#/components/responses/HostNotAllowed" }
        "429": { $ref: "#/components/responses/TooManyRequests" }
        "500": { $ref: "#/components/responses/Failed" }
        "503": { $ref: "#/components/responses/Unavailable" }

  /console/page/{file}:
    get:
      operationId: consoleFile
      tags: [operations]
      summary: A file of the console
      description: A script, style sheet or picture of the console. The names may change with any version.
      security: []
      parameters:
        - { name: file, in: path, required: true, schema: { type: string }, example: main.js }
      responses:
        "200":
          description: The file.
          content:
            text/javascript:
              schema: { type: string }
            text/css:
              schema: { type: string }
            image/svg+xml:
              schema: { type: string }
        "400": { $ref: "#/components/responses/MalformedParameter" }
        "404":
          description: "`no-such-route`: the console has no such file."
          content:
            application/problem+json:
              schema:
                title: ConsoleFileNotFoundProblem
                allOf:
                  - $ref: "#/components/schemas/Problem"
                  - properties: { code: { enum: [no-such-route] } }
        "421": { $ref: "#/components/responses/HostNotAllowed" }
        "500": { $ref: "#/components/responses/Failed" }
        "503": { $ref: "#/components/responses/Unavailable" }

  /:
    get:
      operationId: console
      tags: [operations]
      summary: How to open the console
      description: The console itself comes from the command `unibus console`.
      security: []
      responses:
        "200":
          description: A page that names that command.
          content:
            text/html:
              schema: { type: string }
        "400": { $ref: "#/components/responses/MalformedParameter" }
        "421": { $ref: "#/components/responses/HostNotAllowed" }
        "500": { $ref: "#/components/responses/Failed" }
        "503": { $ref: "#/components/responses/Unavailable" }

components:
  securitySchemes:
    callerByName:
      type: apiKey
      in: header
      name: Unibus-Endpoint
      description: |
        With bus-auth `off` this header names the calling endpoint. The node does not verify it, and treats every endpoint that is
        not revoked as an active user. Therefore such a node listens on loopback only, unless it was started with `--insecure`.
        With `enforce`, the default, the header is ignored: each request must be signed per RFC 9421, see `docs/reference/http-api.md`.
    hostToken:
      type: http
      scheme: bearer
      description: The token in the file `host.token` of the node's data directory. It changes at each start.
    metricsToken:
      type: http
      scheme: bearer
      description: The token in the file of `--metrics-token`.

  parameters:
    StoredFile:
      name: id
      in: path
      required: true
      description: The id of a file, which its sender chooses.
      schema: { $ref: "#/components/schemas/FileId" }
    Chunk:
      name: chunk
      in: path
      required: true
      description: The index of a chunk.
      schema: { type: integer, minimum: 0 }
    Room:
      name: room
      in: path
      required: true
      schema: { $ref: "#/components/schemas/RoomId" }
    Endpoint:
      name: endpoint
      in: path
      required: true
      description: In lower or upper case.
      schema: { $ref: "#/components/schemas/EndpointGiven" }
    Invitation:
      name: invitation
      in: path
      required: true
      schema: { $ref: "#/components/schemas/InvitationId" }
    Search:
      name: q
      in: query
      description: A text that the entries contain, in any case.
      schema: { type: string, maxLength: 200 }
    Offset:
      name: offset
      in: query
      description: The number of matching entries to skip.
      schema: { type: integer, minimum: 0, default: 0 }
    Usage:
      name: usage
      in: query
      description: With any value, rooms have `upkeep`, and those with a history have `history_usage`.
      schema: { type: string }
    PageLimit:
      name: limit
      in: query
      description: |
        Maximum number of entries on a page; 1,000 when only `cursor` is given. Without both, the answer is the whole list if that has
        at most 7 MiB, and otherwise as many entries as fit, with the header `Link`. A node that is writing too many long lists at a
        time answers 503 `busy`; pages are not affected.
      schema: { type: integer, minimum: 1, maximum: 1000 }
    Cursor:
      name: cursor
      in: query
      description: The header `Unibus-Next-Cursor` of the previous page; absent for the first page.
      schema: { type: string }

  headers:
    NextPage:
      description: |
        Link to the next page (RFC 8288), if there is one: `</users?limit=1000&cursor=VUE>; rel="next"`. An entry that exists during
        the whole listing is on exactly one page, regardless of concurrent writes.
      schema: { type: string }
    NextCursor:
      description: The `cursor` of the next page, if there is one.
      schema: { type: string }
    Location:
      description: The path of the new resource.
      required: true
      schema: { type: string }
    AcceptEncoding:
      description: The content coding that a body may have.
      required: true
      schema: { type: string, const: identity }
    RetryAfter:
      description: Seconds to wait before the next attempt.
      required: true
      schema: { type: integer, minimum: 1 }

  schemas:
    RoomId:
      type: string
      pattern: "^[A-Za-z0-9_-]{1,64}$"
      description: Permanent name of a room; case-sensitive.
    Subject:
      type: string
      maxLength: 255
      pattern: "^[A-Za-z0-9-][A-Za-z0-9_-]*(\\.[A-Za-z0-9_-]+)*$"
      description: The NATS subject of the room.
    Endpoint:
      type: string
      pattern: "^U[A-Z2-7]{55}$"
      description: A peer, named by its Ed25519 public key in NKey form.
    EndpointGiven:
      type: string
      pattern: "^[Uu][A-Za-z2-7]{55}$"
      description: A peer, named by its Ed25519 public key in NKey form, in any case.
    Epoch:
      type: integer
      format: int64
      minimum: 1
      maximum: 9007199254740991
      description: The number of a room key, 1 for the first.
    SealedKey:
      type: string
      minLength: 2
      maxLength: 2731
      pattern: "^[A-Za-z0-9_-]+$"
      contentEncoding: base64url
      description: A room key sealed to one member, base64url without padding; at most 2048 bytes.
    SealedKeys:
      type: object
      description: Sealed keys by endpoint.
      propertyNames: { $ref: "#/components/schemas/EndpointGiven" }
      additionalProperties: { $ref: "#/components/schemas/SealedKey" }
    Policy:
      type: object
      additionalProperties: false
      required: [encrypted]
      properties:
        encrypted:
          type: boolean
          description: Whether messages are end-to-end encrypted; then every member has a sealed key of the current epoch.
        history: { $ref: "#/components/schemas/History" }
        queue:
          type: boolean
          description: >-
            Whether the room is a queue, which keeps each job until it has ended. A queue must be encrypted, have a `history`, and be
            created with a `link`. Answers have this field only for a queue.
    History:
      type: object
      description: How long, and how many, messages of the room the bus stores; none when absent. A rekey with a link of version 3 changes these limits.
      additionalProperties: false
      required: [max_age, max_bytes]
      properties:
        max_age:
          type: string
          pattern: "^([0-9]{1,9}[smhd]|P[0-9DTHMS]+)$"
          description: >-
            How long a message is kept: a whole number and `s`, `m`, `h` or `d` (24 hours), or a duration of ISO 8601 such as `PT5M`,
            from `1m` to `3650d`. Answers use hours if the age is whole hours, otherwise minutes or seconds.
        max_bytes:
          type: integer
          format: int64
          minimum: 1048576
          maximum: 1099511627776
          description: Maximum size in bytes; beyond it, the oldest messages are deleted.
    MemberRole:
      type: string
      enum: [owner, member]
      description: Owners may also invite, remove and rekey.
    UserRole:
      type: string
      enum: [admin, member]
      description: Admins may also manage the allowlist.
    Handle:
      type: string
      pattern: "^[\\p{L}\\p{N}][\\p{L}\\p{M}\\p{N}._@+-]{0,63}$"
      description: A name for people, unique regardless of case.
    Time:
      type: string
      format: date-time
      pattern: "Z$"

    CreateRoom:
      type: object
      additionalProperties: false
      properties:
        room_id:
          $ref: "#/components/schemas/RoomId"
          description: Chosen by the creator, so that a key can be sealed for the room in advance; when absent, the id in `link`, or a ULID in lower case that the node generates.
        subject:
          $ref: "#/components/schemas/Subject"
          description: "`room.` and the room id when absent."
        policy:
          $ref: "#/components/schemas/Policy"
          description: "`encrypted: true` when absent."
        keys: { $ref: "#/components/schemas/SealedKeys" }
        link: { $ref: "#/components/schemas/Link" }
    Nodes:
      type: object
      additionalProperties: false
      required: [nodes]
      properties:
        nodes:
          type: array
          items: { $ref: "#/components/schemas/NodeAddress" }
    NodeAddress:
      type: object
      additionalProperties: false
      required: [name, http, nats]
      properties:
        name: { type: string, description: Unique in the cluster. }
        http: { type: string, format: uri, description: URL of its HTTP control plane. }
        nats: { type: string, format: uri, description: "URL of its bus for peers, `nats:` or `tls:`." }
        other_nats: { type: array, items: { type: string, format: uri }, description: Further URLs of its bus. }
        server_id: { type: string, description: The id in the greeting of its nats-server; new at each start. }
    RemoveMember:
      type: object
      additionalProperties: false
      properties:
        link: { $ref: "#/components/schemas/Link" }
    RoomLinks:
      type: object
      required: [links, more]
      properties:
        links:
          type: array
          maxItems: 500
          items: { $ref: "#/components/schemas/Link" }
        more:
          type: boolean
          description: Whether the chain has more links after the last of these.
    HistoryRecord:
      type: object
      description: A line of a history in JSON lines.
      additionalProperties: false
      required: [sequence, time, data]
      properties:
        sequence: { type: integer, format: int64, minimum: 1 }
        time: { $ref: "#/components/schemas/Time" }
        id: { type: string, description: "The `Nats-Msg-Id` of the message, if it had one." }
        data: { type: string, contentEncoding: base64url, description: "The message, base64url without padding." }
    Link:
      type: string
      minLength: 2
      maxLength: 349526
      pattern: "^[A-Za-z0-9_-]+$"
      contentEncoding: base64url
      description: A link of a room's signed chain, base64url without padding; at most 256 KiB.
    Invite:
      type: object
      additionalProperties: false
      required: [endpoint, epoch]
      properties:
        endpoint: { $ref: "#/components/schemas/EndpointGiven" }
        role:
          $ref: "#/components/schemas/MemberRole"
          description: "`member` when absent."
        epoch: { $ref: "#/components/schemas/Epoch" }
        sealed_key: { $ref: "#/components/schemas/SealedKey" }
        link: { $ref: "#/components/schemas/Link" }
    Rekey:
      type: object
      additionalProperties: false
      required: [epoch]
      properties:
        epoch: { $ref: "#/components/schemas/Epoch" }
        keys: { $ref: "#/components/schemas/SealedKeys" }
        remove:
          type: array
          items: { $ref: "#/components/schemas/EndpointGiven" }
        link: { $ref: "#/components/schemas/Link" }
    AddUser:
      type: object
      additionalProperties: false
      required: [endpoint, handle]
      properties:
        endpoint: { $ref: "#/components/schemas/EndpointGiven" }
        handle: { $ref: "#/components/schemas/Handle" }
        role:
          $ref: "#/components/schemas/UserRole"
          description: "`member` when absent."
    RenameUser:
      type: object
      additionalProperties: false
      required: [handle]
      properties:
        handle: { $ref: "#/components/schemas/Handle" }

    Room:
      type: object
      additionalProperties: false
      required: [room_id, subject, epoch, policy, owner, rekey_required, created_at, updated_at]
      properties:
        room_id: { $ref: "#/components/schemas/RoomId" }
        subject: { $ref: "#/components/schemas/Subject" }
        epoch: { $ref: "#/components/schemas/Epoch" }
        policy: { $ref: "#/components/schemas/Policy" }
        owner:
          $ref: "#/components/schemas/Endpoint"
          description: The longest-serving owner; a room always has one.
        rekey_required:
          type: boolean
          description: Whether a member has left since the last rekey and could still open the current key.
        created_at: { $ref: "#/components/schemas/Time" }
        updated_at:
          $ref: "#/components/schemas/Time"
          description: When the room, its members or its key last changed.
    ShownRoom:
      type: object
      description: A `Room`, as it is read.
      additionalProperties: false
      required: [room_id, subject, epoch, policy, owner, rekey_required, created_at, updated_at]
      properties:
        room_id: { $ref: "#/components/schemas/RoomId" }
        subject: { $ref: "#/components/schemas/Subject" }
        epoch: { $ref: "#/components/schemas/Epoch" }
        policy: { $ref: "#/components/schemas/Policy" }
        owner:
          $ref: "#/components/schemas/Endpoint"
        rekey_required:
          type: boolean
        created_at: { $ref: "#/components/schemas/Time" }
        updated_at:
          $ref: "#/components/schemas/Time"
        history_usage:
          $ref: "#/components/schemas/HistoryUsage"
          description: Only with the parameter `usage`. In lists it is some seconds old, and missing for a new room.
        upkeep: { $ref: "#/components/schemas/RoomUpkeep", description: Only with the parameter `usage`. }
    Member:
      type: object
      additionalProperties: false
      required: [endpoint, role, joined_at]
      properties:
        endpoint: { $ref: "#/components/schemas/Endpoint" }
        role: { $ref: "#/components/schemas/MemberRole" }
        joined_at: { $ref: "#/components/schemas/Time" }
    ListedMember:
      type: object
      additionalProperties: false
      required: [endpoint, role, joined_at]
      properties:
        endpoint: { $ref: "#/components/schemas/Endpoint" }
        role: { $ref: "#/components/schemas/MemberRole" }
        joined_at: { $ref: "#/components/schemas/Time" }
        revoked: { type: boolean, description: True if the user is revoked; missing otherwise. }
    MemberRoom:
      type: object
      additionalProperties: false
      required: [room_id, subject, epoch, policy, role, joined_at]
      properties:
        room_id: { $ref: "#/components/schemas/RoomId" }
        subject: { $ref: "#/components/schemas/Subject" }
        epoch: { $ref: "#/components/schemas/Epoch" }
        policy: { $ref: "#/components/schemas/Policy" }
        role: { $ref: "#/components/schemas/MemberRole" }
        joined_at: { $ref: "#/components/schemas/Time" }
        last_link: { type: integer, minimum: 1, description: The number of the last link; missing in a room without a chain. }
        revoked_members:
          type: integer
          minimum: 0
          description: With `last_link`, the number of revoked members. In a room of more than 100 members it is 0 for all but owners.
        history_usage:
          $ref: "#/components/schemas/HistoryUsage"
          description: Only with the parameter `usage`. It is some seconds old, and missing for a new room.
        upkeep: { $ref: "#/components/schemas/RoomUpkeep", description: Only with the parameter `usage`. }
    RoomKey:
      type: object
      additionalProperties: false
      required: [room_id, epoch, endpoint, sealed_key]
      properties:
        room_id: { $ref: "#/components/schemas/RoomId" }
        epoch: { $ref: "#/components/schemas/Epoch" }
        endpoint: { $ref: "#/components/schemas/Endpoint" }
        sealed_key: { $ref: "#/components/schemas/SealedKey" }
    User:
      type: object
      additionalProperties: false
      required: [endpoint, handle, role, status, created_at, updated_at]
      properties:
        endpoint: { $ref: "#/components/schemas/Endpoint" }
        handle: { $ref: "#/components/schemas/Handle" }
        role: { $ref: "#/components/schemas/UserRole" }
        status:
          type: string
          enum: [active, revoked]
          description: Revocation is final.
        created_at: { $ref: "#/components/schemas/Time" }
        updated_at: { $ref: "#/components/schemas/Time" }

    PeerPage:
      type: object
      additionalProperties: false
      required: [total, matching, offset, silent_nodes, peers]
      properties:
        total: { type: integer, minimum: 0, description: "The number of all entries." }
        matching: { type: integer, minimum: 0, description: "The number of those that contain `q`." }
        offset: { type: integer, minimum: 0 }
        silent_nodes: { type: array, items: { type: string }, description: "Nodes that do not answer; their peers are missing." }
        peers: { type: array, items: { $ref: "#/components/schemas/ConnectedPeer" } }
    ConnectedPeer:
      type: object
      additionalProperties: false
      required: [node, way, address, since]
      properties:
        handle: { $ref: "#/components/schemas/Handle" }
        endpoint: { $ref: "#/components/schemas/Endpoint" }
        node: { type: string }
        way: { type: string, enum: [port, websocket] }
        address: { type: string }
        since: { $ref: "#/components/schemas/Time" }
    UserPage:
      type: object
      additionalProperties: false
      required: [total, matching, offset, users]
      properties:
        total: { type: integer, minimum: 0, description: "The number of all entries." }
        matching: { type: integer, minimum: 0, description: "The number of those that contain `q`." }
        offset: { type: integer, minimum: 0 }
        users: { type: array, items: { $ref: "#/components/schemas/User" } }
    RoomPage:
      type: object
      additionalProperties: false
      required: [total, matching, offset, waiting_for_rekey, rooms]
      properties:
        total: { type: integer, minimum: 0, description: "The number of all entries." }
        matching: { type: integer, minimum: 0, description: "The number of those that contain `q`." }
        offset: { type: integer, minimum: 0 }
        waiting_for_rekey: { type: integer, minimum: 0, description: "Among all rooms." }
        rooms: { type: array, items: { $ref: "#/components/schemas/RoomOverview" } }
    RoomOverview:
      type: object
      additionalProperties: false
      required: [room_id, subject, encrypted, epoch, rekey_required, created_at, member_count, members]
      properties:
        room_id: { $ref: "#/components/schemas/RoomId" }
        subject: { $ref: "#/components/schemas/Subject" }
        encrypted: { type: boolean }
        epoch: { $ref: "#/components/schemas/Epoch" }
        rekey_required: { type: boolean }
        created_at: { $ref: "#/components/schemas/Time" }
        member_count: { type: integer, minimum: 0 }
        members: { type: array, items: { $ref: "#/components/schemas/NamedMember" }, description: "The first eight, owners first." }
        history: { $ref: "#/components/schemas/HistoryOverview" }
        queue: { type: boolean, description: Whether the room is a queue. }
        upkeep: { $ref: "#/components/schemas/RoomUpkeep" }
    RoomUpkeep:
      type: object
      additionalProperties: false
      required: [needs, active_owners]
      properties:
        needs:
          type: string
          description: |
            `nothing`; `rekey` if a member who has left or is revoked still has the key; `removal` if that member is an owner; `owner` if all
            owners are revoked.
        active_owners: { type: array, items: { $ref: "#/components/schemas/Endpoint" } }
    StatusBudgets:
      type: object
      description: The budgets that this node applies now. A small disk share makes them lower than their options. Missing while the store cannot be read.
      additionalProperties: false
      required: [disk_share_bytes, history_reserved_bytes, history_max_bytes, shared_history_max_bytes, file_max_bytes]
      properties:
        disk_share_bytes: { type: integer, minimum: 0, description: "The space that histories, queues and files divide." }
        history_reserved_bytes: { type: integer, minimum: 0, description: What queues and histories with their own streams take of their budget. }
        history_max_bytes: { type: integer, minimum: 0, description: The budget of queues and of histories with their own streams. }
        shared_history_max_bytes: { type: integer, minimum: 0, description: The budget of the shared histories. }
        file_max_bytes: { type: integer, minimum: 0, description: The budget of the files. }
    StatusRooms:
      type: object
      description: Missing until the rooms are counted, and while the store cannot be read.
      additionalProperties: false
      required: [rekey_due, without_owner]
      properties:
        rekey_due: { type: integer, minimum: 0, description: The rooms that need a rekey or the removal of a revoked owner. }
        without_owner: { type: integer, minimum: 0, description: The rooms whose owners are all revoked. }
    NamedMember:
      type: object
      additionalProperties: false
      required: [endpoint, role]
      properties:
        endpoint: { $ref: "#/components/schemas/Endpoint" }
        handle: { $ref: "#/components/schemas/Handle" }
        role: { $ref: "#/components/schemas/MemberRole" }
    HistoryOverview:
      type: object
      additionalProperties: false
      required: [max_age, max_bytes]
      properties:
        max_age: { type: string }
        max_bytes: { type: integer, minimum: 0 }
        usage: { $ref: "#/components/schemas/HistoryUsage" }
    HistoryUsage:
      type: object
      additionalProperties: false
      required: [messages, bytes, replicas, current_replicas]
      properties:
        messages: { type: integer, minimum: 0 }
        bytes: { type: integer, minimum: 0, description: "Of one replica." }
        replicas: { type: integer, minimum: 0, description: "How many it should have." }
        current_replicas: { type: integer, minimum: 0 }
        leader: { type: string }
    InvitationId:
      type: string
      pattern: "^[0-9a-f]{64}$"
      description: The Ed25519 public key of an invitation.
    InvitationSignature:
      type: string
      pattern: "^[A-Za-z0-9+/]{85}[AQgw]==$"
      description: |
        Ed25519 by the invitation's key, in base64, of three fields, each after its length in two bytes (big endian): `unibus invitation v1`,
        the room id (empty without a room), and the 32 bytes of the joiner's public key.
    InvitationTerms:
      type: object
      additionalProperties: false
      required: [id, expires_at]
      description: Needs a room, a handle or the role admin, and expires within 366 days.
      properties:
        id: { $ref: "#/components/schemas/InvitationId" }
        room_id: { $ref: "#/components/schemas/RoomId" }
        handle:
          $ref: "#/components/schemas/Handle"
          description: The handle of new users, followed by `-2`, `-3` and so on for later ones. Without it, nobody is added to the allowlist.
        role:
          $ref: "#/components/schemas/UserRole"
          description: The role of new users, `member` by default; `admin` also promotes a user who exists.
        uses: { type: integer, minimum: 1, maximum: 100, default: 1 }
        expires_at: { $ref: "#/components/schemas/Time" }
        for_guests:
          type: boolean
          description: It admits only new users, whom the nodes revoke at its expiry. It needs a handle, and not the role admin.
    Invitation:
      type: object
      additionalProperties: false
      required: [id, role, uses, expires_at, status, created_at, redemptions]
      properties:
        id: { $ref: "#/components/schemas/InvitationId" }
        room_id: { $ref: "#/components/schemas/RoomId" }
        handle: { $ref: "#/components/schemas/Handle" }
        role: { $ref: "#/components/schemas/UserRole" }
        uses: { type: integer, minimum: 1, maximum: 100 }
        expires_at: { $ref: "#/components/schemas/Time" }
        inviter:
          $ref: "#/components/schemas/Endpoint"
          description: Missing if it was made on the host of a node.
        status: { type: string, enum: [active, revoked, void] }
        created_at: { $ref: "#/components/schemas/Time" }
        redemptions:
          type: array
          items: { $ref: "#/components/schemas/Redemption" }
        for_guests:
          type: boolean
          description: It admits only new users, whom the nodes revoke at its expiry. It needs a handle, and not the role admin.
    Redemption:
      type: object
      additionalProperties: false
      required: [endpoint, signature, redeemed_at]
      properties:
        endpoint: { $ref: "#/components/schemas/Endpoint" }
        signature: { $ref: "#/components/schemas/InvitationSignature" }
        redeemed_at: { $ref: "#/components/schemas/Time" }
    InvitationProof:
      type: object
      additionalProperties: false
      required: [signature]
      properties:
        signature: { $ref: "#/components/schemas/InvitationSignature" }
    RedeemAnswer:
      type: object
      additionalProperties: false
      required: [expires_at]
      properties:
        user: { $ref: "#/components/schemas/User" }
        expires_at: { $ref: "#/components/schemas/Time" }
    Checks:
      type: object
      description: For each check "ok", or a sentence that describes the problem.
      additionalProperties: false
      required: [store, nats]
      properties:
        store: { type: string, minLength: 1 }
        nats: { type: string, minLength: 1 }
    Liveness:
      type: object
      additionalProperties: false
      required: [status]
      properties: { status: { type: string, const: live } }
    Readiness:
      type: object
      additionalProperties: false
      required: [status]
      properties:
        status: { type: string, const: ready }
        checks: { $ref: "#/components/schemas/Checks" }
    Activity:
      type: object
      additionalProperties: false
      required: [node, interval_seconds, window_seconds, now, samples]
      properties:
        node: { type: string }
        interval_seconds: { type: integer }
        window_seconds: { type: integer }
        now: { type: string, format: date-time }
        samples: { type: array, description: Oldest first., items: { $ref: "#/components/schemas/ActivitySample" } }
    ActivitySample:
      type: object
      description: |
        The counts of the `seconds` that end at `time`. Messages, bytes and connections are those of the peers that use this node;
        they are missing if its nats-server did not answer.
      additionalProperties: false
      required: [time, seconds, requests, refusals]
      properties:
        time: { type: string, format: date-time }
        seconds: { type: integer, minimum: 1 }
        requests: { type: integer, description: "HTTP requests, without those for health, status, metrics and the console." }
        refusals: { type: integer, description: "Answers with 401, 403 or 429, with 503 to counted requests, and logins and subscriptions that the bus refused." }
        messages_in: { type: integer }
        messages_out: { type: integer }
        bytes_in: { type: integer }
        bytes_out: { type: integer }
        connections: { type: integer, description: Open at the end of the interval. }
    AuditPage:
      type: object
      additionalProperties: false
      required: [node, lines, handles, subjects]
      properties:
        node: { type: string }
        lines: { type: array, description: "As in `docs/operation/monitoring.md`, without the kind `starts`.", items: { type: object } }
        handles: { type: object, description: By endpoint; empty without a quorum., additionalProperties: { type: string } }
        subjects: { type: object, description: By room; empty without a quorum., additionalProperties: { type: string } }
        next: { type: string, description: Present while there may be older lines. }
    Status:
      type: object
      additionalProperties: false
      required: [ready, checks, node, store, nats, bus_auth, denials]
      properties:
        ready: { type: boolean }
        names_withheld:
          type: boolean
          description: |
            Present if the caller is no admin, and has not shown the node's token. The answer then lacks `damage`, `histories.not_whole`
            and the `endpoint` of each denial, and only summarizes the problems that could name a room.
        checks: { $ref: "#/components/schemas/Checks" }
        health: { $ref: "#/components/schemas/Health" }
        disk: { $ref: "#/components/schemas/StatusDisk" }
        histories: { $ref: "#/components/schemas/StatusHistories" }
        files: { $ref: "#/components/schemas/StatusFiles" }
        node: { $ref: "#/components/schemas/StatusNode" }
        store: { $ref: "#/components/schemas/StatusStore" }
        nats: { $ref: "#/components/schemas/StatusNats" }
        cluster: { $ref: "#/components/schemas/Cluster" }
        urls:
          type: array
          description: The URLs at which peers reach this node and the other living nodes of its cluster.
          items: { type: string }
        bus_auth: { type: string, enum: ["off", soft, enforce] }
        tls: { $ref: "#/components/schemas/StatusTls" }
        backup: { $ref: "#/components/schemas/StatusBackup" }
        damage: { $ref: "#/components/schemas/StatusDamage" }
        rooms: { $ref: "#/components/schemas/StatusRooms" }
        budgets: { $ref: "#/components/schemas/StatusBudgets" }
        denials:
          type: array
          description: |
            With bus-auth `soft`: callers since the node's start whose requests, logins or subscriptions `enforce` would refuse; with
            `enforce`: callers that were refused. The most frequent come first.
          items: { $ref: "#/components/schemas/Denial" }
    Health:
      type: object
      additionalProperties: false
      required: [verdict, summary, problems]
      properties:
        verdict: { type: string, enum: [healthy, degraded, no-quorum, not-ready], description: The node is ready with the first two. }
        summary: { type: string }
        problems:
          type: array
          description: The worst first; empty exactly when healthy.
          items: { $ref: "#/components/schemas/HealthProblem" }
    StopVerdict:
      type: object
      additionalProperties: false
      required: [node, safe, reasons]
      properties:
        node: { type: string }
        safe: { type: boolean }
        reasons: { type: array, items: { type: string }, description: Sentences; empty exactly when it is safe. }
    HealthProblem:
      type: object
      additionalProperties: false
      required: [kind, severity, text, advice]
      properties:
        kind:
          type: string
          description: "`quorum`, `store`, `bus`, `nodes`, `replicas`, `histories`, `files`, `versions`, `clocks`, `modes`, `certificate`, `disk`, `damage`, `backup`, `cluster`, or a later one."
        severity: { type: string, enum: [critical, warning] }
        text: { type: string }
        advice: { type: string }
    StatusDisk:
      type: object
      description: The disk of the data directory.
      additionalProperties: false
      required: [free_bytes, total_bytes]
      properties:
        free_bytes: { type: integer, format: int64, minimum: 0 }
        total_bytes: { type: integer, format: int64, minimum: 1 }
    StatusHistories:
      type: object
      description: Gathered every 5 seconds, and a second later for each 100 histories with their own stream.
      additionalProperties: false
      required: [as_of, count, whole, without_quorum, replicating, messages, bytes, max_bytes]
      properties:
        as_of: { $ref: "#/components/schemas/Time" }
        count: { type: integer, minimum: 0 }
        whole: { type: integer, minimum: 0, description: "Those with all their replicas, all current." }
        without_quorum: { type: integer, minimum: 0 }
        replicating: { type: integer, minimum: 0, description: Those that a running node has yet to copy. All files count as one. So does a shared stream. }
        messages: { type: integer, format: int64, minimum: 0 }
        bytes: { type: integer, format: int64, minimum: 0, description: Of one replica of each. }
        max_bytes: { type: integer, format: int64, minimum: 0 }
        shared: { $ref: "#/components/schemas/StatusSharedHistories" }
        not_whole:
          type: array
          description: The worst 10. A shared stream is listed once, with its name `SHARED_<number>` as the room.
          items: { $ref: "#/components/schemas/StatusHistory" }
    FileId: { type: string, pattern: "^[0-9a-f]{32}$" }
    FileReservation:
      type: object
      additionalProperties: false
      required: [size, chunks]
      properties:
        size: { type: integer, format: int64, minimum: 0, description: The bytes of all chunks together. }
        chunks: { type: integer, format: int64, minimum: 0, description: All but two are full. }
        held: { type: boolean, description: Whether a queue keeps the file for a job. }
        keep_ms: { type: integer, format: int64, minimum: 0, description: The lifetime of a file that is not held. }
    FileCompletion:
      type: object
      additionalProperties: false
      required: [descriptor]
      properties:
        descriptor: { type: string, description: "Up to 4,096 sealed bytes, in base64." }
    FileAttachment:
      type: object
      additionalProperties: false
      required: [position]
      properties:
        position: { type: integer, format: int64, minimum: 0, description: The record that names the file is at or before it. }
    ChunkRange:
      type: object
      additionalProperties: false
      required: [first, last]
      properties:
        first: { type: integer, format: int64, minimum: 0 }
        last: { type: integer, format: int64, minimum: 0 }
    FileStatus:
      type: object
      additionalProperties: false
      required: [id, sender, size, chunks, held, stored_at, missing]
      properties:
        id: { $ref: "#/components/schemas/FileId" }
        sender: { $ref: "#/components/schemas/Endpoint" }
        size: { type: integer, format: int64, minimum: 0, description: The bytes of all chunks together. }
        chunks: { type: integer, format: int64, minimum: 0, description: All but two are full. }
        held: { type: boolean, description: Whether a queue keeps the file for a job. }
        keep_ms: { type: integer, format: int64, minimum: 0, description: The lifetime of a file that is not held. }
        stored_at: { $ref: "#/components/schemas/Time" }
        descriptor: { type: string, description: Present once the file is complete. }
        missing:
          type: array
          items: { $ref: "#/components/schemas/ChunkRange" }
    FilePage:
      type: object
      additionalProperties: false
      required: [files]
      properties:
        files:
          type: array
          items: { $ref: "#/components/schemas/FileStatus" }
        next: { $ref: "#/components/schemas/FileId" }
    StatusFiles:
      type: object
      additionalProperties: false
      required: [count, uploads, bytes, reserved_bytes, max_bytes, whole, quorum, replicas]
      properties:
        count: { type: integer, format: int64, minimum: 0 }
        uploads: { type: integer, format: int64, minimum: 0 }
        bytes: { type: integer, format: int64, minimum: 0, description: Of one replica. }
        reserved_bytes: { type: integer, format: int64, minimum: 0, description: What counts against the limit. }
        max_bytes: { type: integer, format: int64, minimum: 0 }
        whole: { type: boolean, description: Whether all replicas exist and are current. }
        quorum: { type: boolean }
        leader: { type: string }
        replicas:
          type: array
          items: { $ref: "#/components/schemas/BucketReplica" }
    StatusSharedHistories:
      type: object
      description: The histories that share streams, if there are such streams. The sums of all histories include them.
      additionalProperties: false
      required: [count, streams, bytes, max_bytes]
      properties:
        count: { type: integer, minimum: 0 }
        streams: { type: integer, minimum: 1 }
        bytes: { type: integer, format: int64, minimum: 0 }
        max_bytes: { type: integer, format: int64, minimum: 0, description: Their budget. }
    StatusHistory:
      type: object
      additionalProperties: false
      required: [room, quorum, wanted, messages, bytes, replicas]
      properties:
        room: { type: string }
        leader: { type: string }
        quorum: { type: boolean }
        wanted: { type: integer, minimum: 1, description: The number of replicas that it should have. }
        messages: { type: integer, format: int64, minimum: 0 }
        bytes: { type: integer, format: int64, minimum: 0 }
        replicas:
          type: array
          items: { $ref: "#/components/schemas/BucketReplica" }
    StatusNode:
      type: object
      additionalProperties: false
      required: [name, version, pid, started_at]
      properties:
        name: { type: string }
        version: { type: string }
        commit: { type: string, description: The commit that the node was built from; missing if its build could not tell. }
        pid: { type: integer, minimum: 1 }
        started_at: { $ref: "#/components/schemas/Time" }
        data_dir: { type: string, description: The data directory. }
        now: { $ref: "#/components/schemas/Time" }
    StatusStore:
      type: object
      additionalProperties: false
      required: [kind, replicas]
      properties:
        kind: { type: string, enum: [sqlite, kv] }
        replicas: { type: integer, minimum: 1, maximum: 5 }
        records: { $ref: "#/components/schemas/StatusStoreRecords" }
    StatusStoreRecords:
      type: object
      description: Number of records; missing while the store does not answer.
      additionalProperties: false
      required: [users, rooms]
      properties:
        users: { type: integer, minimum: 0 }
        rooms: { type: integer, minimum: 0 }
    StatusNatsAction:
      type: object
      description: One restart of the nats-server child.
      additionalProperties: false
      required: [at, reason]
      properties:
        at: { $ref: "#/components/schemas/Time" }
        reason: { type: string, description: A clause for people. }
    StatusNats:
      type: object
      description: The nats-server child.
      additionalProperties: false
      required: [state, address, version, restarts]
      properties:
        state: { type: string }
        address: { type: string, format: uri }
        version: { type: string }
        restarts: { type: integer, minimum: 0 }
        actions:
          type: array
          description: The last ten restarts that this node has decided on since its start, the oldest first.
          items: { $ref: "#/components/schemas/StatusNatsAction" }
        peers: { type: integer, minimum: 0, description: Connections of peers to this node; with bus-auth `enforce`. }
        waiting_logins:
          type: integer
          minimum: 0
          description: Logins that wait for an answer of the store; with bus-auth `enforce`.
        pid: { type: integer, minimum: 1 }
        monitoring: { type: string, format: uri }
    StatusDamage:
      type: object
      required: [blocks_checked, found, repairs, replicas]
      additionalProperties: false
      properties:
        blocks_checked: { type: boolean, description: Always true. }
        found: { type: integer, format: int64, minimum: 0, description: How often this node has found damage since its start. }
        repairs: { type: integer, format: int64, minimum: 0, description: How many replicas it has set aside since its start. }
        replicas:
          type: array
          description: The damaged replicas on all nodes.
          items: { $ref: "#/components/schemas/DamagedReplica" }
    DamagedReplica:
      type: object
      required: [node, stream, state, fault, first_sequence, last_sequence, found_at, rooms, room_count]
      additionalProperties: false
      properties:
        node: { type: string }
        stream: { type: string, description: "The name of the stream, `_meta_` for the list of streams, or `unibus.db`." }
        state:
          type: string
          description: "`damaged`, `copying`, `lost` if no replica is whole, `accepted`, or a later one."
        fault: { type: string, description: The first fault that was found. }
        first_sequence: { type: integer, format: int64, description: No earlier record of the stream is affected. }
        last_sequence: { type: integer, format: int64, description: No later record is affected. }
        found_at: { type: string, format: date-time }
        rooms: { type: array, items: { type: string }, description: Up to ten of the rooms that can be affected. }
        room_count: { type: integer, format: int64, minimum: 0 }
        obstacle: { type: string, description: Why the repair waits. }
    StatusBackup:
      type: object
      description: Missing without `--backup-dir`.
      additionalProperties: false
      required: [directory, every_seconds]
      properties:
        directory: { type: string }
        every_seconds: { type: integer, format: int64, minimum: 1 }
        age_seconds: { type: integer, format: int64, minimum: 0, description: Of the last verified backup; missing if there is none. }
        problem: { type: string, description: Why the last attempt failed. }
    StatusTls:
      type: object
      description: The certificate of the HTTP listener and the bus; missing with `--tls off`.
      additionalProperties: false
      required: [mode, certificate_expires_at, problems]
      properties:
        mode: { type: string, enum: [auto, files] }
        certificate_expires_at: { $ref: "#/components/schemas/Time" }
        problems:
          type: array
          description: Problems of the certificate or its files, as sentences, with what to do.
          items: { type: string }

    Denial:
      type: object
      additionalProperties: false
      required: [door, reason, count, last]
      properties:
        door: { type: string, enum: [http, bus] }
        endpoint: { $ref: "#/components/schemas/Endpoint" }
        reason:
          type: string
          enum:
            - signature-missing
            - malformed-signature
            - signature-outdated
            - signature-of-other-host
            - signature-wrong
            - signature-replayed
            - user-unknown
            - user-revoked
            - too-many-connections
            - subscription-not-allowed
        count: { type: integer, format: int64, minimum: 1 }
        last: { $ref: "#/components/schemas/Time" }

    Cluster:
      type: object
      description: Present with the replicated store. The servers reported this state at `as_of`, some seconds ago.
      additionalProperties: false
      required: [name, as_of, quorum, failure_tolerance, servers, replicas, problems, nodes, buckets]
      properties:
        name: { type: string }
        as_of: { $ref: "#/components/schemas/Time" }
        quorum: { type: boolean, description: Whether each bucket has a majority of its replicas. }
        failure_tolerance:
          type: integer
          minimum: 0
          description: How many servers, whichever they are, can fail now without preventing any write to a bucket or history.
        servers: { type: integer, minimum: 0, description: "Number of servers in the cluster, including absent ones." }
        replicas: { type: integer, minimum: 0, maximum: 5, description: The smallest number of replicas of any bucket. }
        meta_leader: { type: string }
        problems: { type: array, items: { type: string } }
        record_level: { $ref: "#/components/schemas/RecordLevel" }
        nodes:
          type: array
          items: { $ref: "#/components/schemas/ClusterNode" }
        buckets:
          type: array
          items: { $ref: "#/components/schemas/Bucket" }
    RecordLevel:
      type: object
      description: A kind of record that older releases cannot read is written only once all nodes of the cluster can.
      additionalProperties: false
      required: [own, cluster, behind, waiting]
      properties:
        own: { type: integer, minimum: 1, description: The level of records that this node reads. }
        cluster:
          type: integer
          minimum: 1
          description: The level that all nodes are known to read, at most `own`; 1 while the cluster has no meta leader.
        behind:
          type: array
          items: { type: string }
          description: The nodes that are not known to read `own`. An absent node counts with its last level, or with 1.
        waiting: { type: array, items: { type: string }, description: The kinds of records that are not written yet. }
    ClusterNode:
      type: object
      additionalProperties: false
      required: [name, alive]
      properties:
        name: { type: string }
        alive: { type: boolean, description: Whether it was heard from in the last 3 seconds. }
        version: { type: string }
        http: { type: string, format: uri }
        replicas: { type: integer, minimum: 1, maximum: 5, description: The number of replicas of each bucket that this node is configured for. }
        bus_auth: { type: string, enum: ["off", soft, enforce], description: How it authenticates callers. }
        answers: { type: boolean, description: Whether its nats-server answered at `as_of`. }
        links: { type: array, items: { type: string }, description: The nodes to which it has a route. }
        clock_offset_ms: { type: integer, format: int64, description: How far its clock is ahead of this node's. }
        leads_histories: { type: integer, minimum: 0 }
        started_at: { $ref: "#/components/schemas/Time" }
    Bucket:
      type: object
      additionalProperties: false
      required: [name, quorum, replicating, replicas]
      properties:
        name: { type: string }
        leader: { type: string }
        quorum: { type: boolean }
        replicating:
          type: boolean
          description: Whether a running server has yet to get its replica, or is behind with it, as it may be during any write.
        identical: { type: boolean, description: Whether all replicas have the same content; absent while that is unknown. }
        replicas:
          type: array
          items: { $ref: "#/components/schemas/BucketReplica" }
    BucketReplica:
      type: object
      additionalProperties: false
      required: [name, current, offline, lag]
      properties:
        name: { type: string }
        current: { type: boolean }
        offline: { type: boolean }
        lag: { type: integer, format: int64, minimum: 0 }
        last_sequence: { type: integer, format: int64, minimum: 0 }

    Problem:
      type: object
      description: RFC 9457. `code` is stable; `title` and `detail` are for people.
      additionalProperties: false
      required: [type, title, status, code, detail]
      properties:
        type: { type: string, pattern: "^urn:unibus:problem:[a-z0-9-]+$" }
        title: { type: string, minLength: 1 }
        status: { type: integer, minimum: 400, maximum: 599 }
        code: { type: string, pattern: "^[a-z0-9-]+$" }
        detail: { type: string, minLength: 1 }
        current_epoch:
          $ref: "#/components/schemas/Epoch"
          description: With `epoch-conflict`, the room's epoch at the moment of the refusal.
        head: { $ref: "#/components/schemas/ChainHead" }
        reason:
          type: string
          pattern: "^[a-z-]+$"
          description: With `link-does-not-match`, a stable code for the problem of the link.
        missing:
          type: array
          items: { $ref: "#/components/schemas/Endpoint" }
          description: With `keys-do-not-cover-members`, members for whom there is no key.
        extra:
          type: array
          items: { $ref: "#/components/schemas/Endpoint" }
          description: With `keys-do-not-cover-members`, endpoints with a key who would not be members.
        checks:
          $ref: "#/components/schemas/Checks"
          description: With `not-ready`.
      allOf:
        - if: { properties: { code: { const: epoch-conflict } } }
          then: { required: [current_epoch] }
          else: { properties: { current_epoch: false } }
        - if: { properties: { code: { const: keys-do-not-cover-members } } }
          then: { required: [missing, extra] }
          else: { properties: { missing: false, extra: false } }
        - if: { properties: { code: { const: chain-conflict } } }
          then: { required: [head] }
          else: { properties: { head: false } }
        - if: { properties: { code: { const: link-does-not-match } } }
          then: { required: [reason] }
          else: { properties: { reason: false } }
        - if: { properties: { code: { const: not-ready } } }
          then: { required: [checks] }
          else: { properties: { checks: false } }
    ChainHead:
      type: object
      additionalProperties: false
      required: [number, hash]
      properties:
        number: { type: integer, format: int64, minimum: 1 }
        hash: { type: string, pattern: "^[0-9a-f]{64}$" }
      description: With `chain-conflict`, the last link of the room's chain at the moment of the refusal.

  responses:
    MalformedParameter:
      description: |
        A part of the path or query, or the header `Unibus-Endpoint`, is malformed. `malformed-room-id`,
        `malformed-endpoint`, `malformed-invitation-id`, `malformed-epoch`, `malformed-from`, `malformed-after`, `malformed-limit`, `malformed-cursor`; `malformed-caller`: there is more than one `Unibus-Endpoint`;
        `http-400`: the head of the request is malformed.
      content:
        application/problem+json:
          schema:
            title: MalformedParameterProblem
            allOf:
              - $ref: "#/components/schemas/Problem"
              - properties: { code: { enum: [malformed-room-id, malformed-endpoint, malformed-invitation-id, malformed-epoch, malformed-from, malformed-after, malformed-limit, malformed-cursor, malformed-caller, http-400] } }
    MalformedQueueRequest:
      description: |
        A parameter or the manifest is malformed. `malformed-room-id`, `malformed-checkpoint`, `malformed-upload`, `malformed-size`,
        `malformed-part`, `malformed-positions`, `malformed-endpoint`, `malformed-caller`, `http-400`.
      content:
        application/problem+json:
          schema:
            title: MalformedQueueRequestProblem
            allOf:
              - $ref: "#/components/schemas/Problem"
              - properties: { code: { enum: [malformed-room-id, malformed-checkpoint, malformed-upload, malformed-size, malformed-part, malformed-positions, malformed-endpoint, malformed-caller, http-400] } }
    QueuePartNotFound:
      description: |
        `room-not-found`: the room does not exist, or the caller is no member. `room-deleted`: it was deleted.
        `checkpoint-not-found`: the checkpoint was dropped, or has no such part.
      content:
        application/problem+json:
          schema:
            title: QueuePartNotFoundProblem
            allOf:
              - $ref: "#/components/schemas/Problem"
              - properties: { code: { enum: [room-not-found, room-deleted, checkpoint-not-found] } }
    QueueConflict:
      description: |
        `room-not-a-queue`: the room is of another kind. `checkpoint-stale`: the log does not have the frame that the manifest names.
        `upload-dropped`: earlier parts are missing, so begin a new upload. `queue-damaged`: the queue has lost frames, its list of
        checkpoints, or the part that was asked for. This is permanent.
      content:
        application/problem+json:
          schema:
            title: QueueConflictProblem
            allOf:
              - $ref: "#/components/schemas/Problem"
              - properties: { code: { enum: [room-not-a-queue, checkpoint-stale, upload-dropped, queue-damaged] } }
    QueueUnavailable:
      description: |
        The queue cannot be reached now. Every request may be repeated. `history-unavailable`, `busy`, `quorum-unconfirmed`,
        `store-unavailable`, `store-migrated`, `node-restarted`.
      headers: { Retry-After: { $ref: "#/components/headers/RetryAfter" } }
      content:
        application/problem+json:
          schema:
            title: QueueUnavailableProblem
            allOf:
              - $ref: "#/components/schemas/Problem"
              - properties: { code: { enum: [history-unavailable, busy, quorum-unconfirmed, store-unavailable, store-migrated, node-restarted] } }
    MalformedFileRequest:
      description: |
        A parameter or the body is malformed. `malformed-file`, `malformed-json`, `malformed-room-id`, `malformed-limit`,
        `malformed-endpoint`, `malformed-caller`, `http-400`.
      content:
        application/problem+json:
          schema:
            title: MalformedFileRequestProblem
            allOf:
              - $ref: "#/components/schemas/Problem"
              - properties: { code: { enum: [malformed-file, malformed-json, malformed-room-id, malformed-limit, malformed-endpoint, malformed-caller, http-400] } }
    FileForbidden:
      description: |
        `file-sender-only`: the file has another sender. `right-missing`: the caller may not upload or delete. `user-unknown`, `user-revoked`: the caller is no active user.
      content:
        application/problem+json:
          schema:
            title: FileForbiddenProblem
            allOf:
              - $ref: "#/components/schemas/Problem"
              - properties: { code: { enum: [file-sender-only, right-missing, user-unknown, user-revoked] } }
    FileNotFound:
      description: |
        `room-not-found`: there is no such room, or the caller is no member. `room-deleted`. `file-not-found`: the file was never
        reserved, has expired or was deleted.
      content:
        application/problem+json:
          schema:
            title: FileNotFoundProblem
            allOf:
              - $ref: "#/components/schemas/Problem"
              - properties: { code: { enum: [room-not-found, room-deleted, file-not-found] } }
    FileConflict:
      description: |
        `file-conflict`: the request contradicts what is stored under this id. `file-incomplete`: the upload is not finished.
        `files-full`, `user-limit`: the file exceeds the limit that the detail names.
        `room-not-a-queue`: only a queue holds files. `file-lost`: a damaged disk has lost the chunk, and no node has a copy.
      content:
        application/problem+json:
          schema:
            title: FileConflictProblem
            allOf:
              - $ref: "#/components/schemas/Problem"
              - properties: { code: { enum: [file-conflict, file-incomplete, file-lost, files-full, user-limit, room-not-a-queue] } }
    FilesUnavailable:
      description: |
        Files cannot be reached now. Every request may be repeated. `files-unavailable`, `busy`, `quorum-unconfirmed`,
        `store-unavailable`, `store-migrated`, `node-restarted`.
      headers: { Retry-After: { $ref: "#/components/headers/RetryAfter" } }
      content:
        application/problem+json:
          schema:
            title: FilesUnavailableProblem
            allOf:
              - $ref: "#/components/schemas/Problem"
              - properties: { code: { enum: [files-unavailable, busy, quorum-unconfirmed, store-unavailable, store-migrated, node-restarted] } }
    MalformedBody:
      description: |
        The body or a parameter is malformed. `malformed-json` (also an unknown, duplicate or missing field, or one of
        the wrong type), `malformed-room-id`, `malformed-endpoint`, `malformed-epoch`, `malformed-subject`, `malformed-handle`,
        `malformed-role`, `malformed-sealed-key`, `malformed-room-link`, `malformed-history`, `malformed-invitation`, `malformed-invitation-id`, `malformed-caller` (more than one header `Unibus-Endpoint`),
        `http-400` (the head of the request).
      content:
        application/problem+json:
          schema:
            title: MalformedBodyProblem
            allOf:
              - $ref: "#/components/schemas/Problem"
              - properties:
                  code:
                    type: string
                    enum:
                      - malformed-json
                      - malformed-room-id
                      - malformed-endpoint
                      - malformed-epoch
                      - malformed-subject
                      - malformed-handle
                      - malformed-role
                      - malformed-sealed-key
                      - malformed-room-link
                      - malformed-history
                      - malformed-invitation
                      - malformed-invitation-id
                      - malformed-caller
                      - http-400
          examples:
            unknownField:
              value:
                type: urn:unibus:problem:malformed-json
                title: Bad Request
                status: 400
                code: malformed-json
                detail: "malformed json: unknown field subjekt; known are room_id, subject, policy, keys, link"
    CallerUnknown:
      description: |
        The request names no caller: `caller-unknown`. With bus-auth `enforce`, it has no valid signature: `signature-missing`,
        `malformed-signature`, `signature-outdated`, `signature-of-other-host`, `signature-wrong`, `signature-replayed`.
      headers:
        WWW-Authenticate:
          required: true
          schema: { type: string }
      content:
        application/problem+json:
          schema:
            title: CallerUnknownProblem
            allOf:
              - $ref: "#/components/schemas/Problem"
              - properties: { code: { enum: [caller-unknown, signature-missing, malformed-signature, signature-outdated, signature-of-other-host, signature-wrong, signature-replayed] } }
    CallerRevoked:
      description: The caller was revoked, or with bus-auth `enforce` is not on the allowlist. `user-revoked`, `user-unknown`.
      content:
        application/problem+json:
          schema:
            title: CallerRevokedProblem
            allOf:
              - $ref: "#/components/schemas/Problem"
              - properties: { code: { enum: [user-revoked, user-unknown] } }
    OwnerOnly:
      description: The caller is a member but not an owner, or was refused as a user. `owner-only`, `user-revoked`, `user-unknown`.
      content:
        application/problem+json:
          schema:
            title: OwnerOnlyProblem
            allOf:
              - $ref: "#/components/schemas/Problem"
              - properties: { code: { enum: [owner-only, user-revoked, user-unknown] } }
    AdminOnly:
      description: The caller is not an active admin. `admin-only`, `user-revoked`, `user-unknown`.
      content:
        application/problem+json:
          schema:
            title: AdminOnlyProblem
            allOf:
              - $ref: "#/components/schemas/Problem"
              - properties: { code: { enum: [admin-only, user-revoked, user-unknown] } }
    RoomNotFound:
      description: |
        There is no such room, or the caller is not a member of it: `room-not-found`. It was deleted: `room-deleted`.
      content:
        application/problem+json:
          schema:
            title: RoomNotFoundProblem
            allOf:
              - $ref: "#/components/schemas/Problem"
              - properties: { code: { enum: [room-not-found, room-deleted] } }
    RoomOrMemberNotFound:
      description: |
        The room does not exist, or the caller, or an endpoint to be removed, is not a member of it. `room-not-found`,
        `room-deleted`, `member-not-found`.
      content:
        application/problem+json:
          schema:
            title: RoomOrMemberNotFoundProblem
            allOf:
              - $ref: "#/components/schemas/Problem"
              - properties: { code: { enum: [room-not-found, room-deleted, member-not-found] } }
    UserNotFound:
      description: The user does not exist, or the caller may not read it. `user-not-found`.
      content:
        application/problem+json:
          schema:
            title: UserNotFoundProblem
            allOf:
              - $ref: "#/components/schemas/Problem"
              - properties: { code: { enum: [user-not-found] } }
    InvitationUnknown:
      description: There is no such invitation, the caller may not read it, or its key has not made the signature. `invitation-unknown`.
      content:
        application/problem+json:
          schema:
            title: InvitationUnknownProblem
            allOf:
              - $ref: "#/components/schemas/Problem"
              - properties: { code: { enum: [invitation-unknown] } }
    KeysDoNotCoverMembers:
      description: |
        The sealed keys are not for exactly the members: an encrypted room needs one for each member, other rooms none; see
        `missing` and `extra`. `keys-do-not-cover-members`. Or the link does not match the request: `link-does-not-match`.
      content:
        application/problem+json:
          schema:
            title: KeysDoNotCoverMembersProblem
            allOf:
              - $ref: "#/components/schemas/Problem"
              - properties: { code: { enum: [keys-do-not-cover-members, link-does-not-match] } }
    LinkDoesNotMatch:
      description: |
        The link of the request is missing, breaks a rule of the chain, or contradicts the request. `link-does-not-match`,
        with a stable `reason`: `link-missing`, `not-encrypted`, `author-not-caller`, `room-differs`, `epoch-differs`,
        `members-differ`, `keys-differ`, or the rule, as `docs/internals/crypto.md` names them.
      content:
        application/problem+json:
          schema:
            title: LinkDoesNotMatchProblem
            allOf:
              - $ref: "#/components/schemas/Problem"
              - properties: { code: { enum: [link-does-not-match] } }
    BodyTooSlow:
      description: The body, or its next 128 KiB, did not arrive within 10 s. The connection is closed. `request-timeout`.
      content:
        application/problem+json:
          schema:
            title: BodyTooSlowProblem
            allOf:
              - $ref: "#/components/schemas/Problem"
              - properties: { code: { enum: [request-timeout] } }
    BodyTooLarge:
      description: The body has more than 1 MiB. The connection is closed. `body-too-large`.
      content:
        application/problem+json:
          schema:
            title: BodyTooLargeProblem
            allOf:
              - $ref: "#/components/schemas/Problem"
              - properties: { code: { enum: [body-too-large] } }
    ContentCoded:
      description: The body has a `Content-Encoding`, such as gzip. `content-coded`.
      headers: { Accept-Encoding: { $ref: "#/components/headers/AcceptEncoding" } }
      content:
        application/problem+json:
          schema:
            title: ContentCodedProblem
            allOf:
              - $ref: "#/components/schemas/Problem"
              - properties: { code: { enum: [content-coded] } }
    BusRefused:
      description: "`origin-not-allowed` (403), `upgrade-required` (426), `too-many-connections` of one address (429)."
      content:
        application/problem+json:
          schema:
            title: BusRefusedProblem
            allOf:
              - $ref: "#/components/schemas/Problem"
              - properties: { code: { enum: [origin-not-allowed, upgrade-required, too-many-connections] } }
    HostNotAllowed:
      description: |
        A node that listens on loopback received a request for a name other than localhost. A web page could have pointed that name
        at the node (DNS rebinding). `host-not-allowed`.
      content:
        application/problem+json:
          schema:
            title: HostNotAllowedProblem
            allOf:
              - $ref: "#/components/schemas/Problem"
              - properties: { code: { enum: [host-not-allowed] } }
    Failed:
      description: |
        The node failed; `detail` has the number of the incident in its log. `internal-error`, `store-unusable` (the operator must
        repair the store).
      content:
        application/problem+json:
          schema:
            title: FailedProblem
            allOf:
              - $ref: "#/components/schemas/Problem"
              - properties: { code: { enum: [internal-error, store-unusable] } }
    Busy:
      description: The node is stopping or has too many requests under way. `busy`.
      headers: { Retry-After: { $ref: "#/components/headers/RetryAfter" } }
      content:
        application/problem+json:
          schema:
            title: BusyProblem
            allOf:
              - $ref: "#/components/schemas/Problem"
              - properties: { code: { enum: [busy] } }
    TooManyRequests:
      description: |
        The caller has signed more requests than the node can remember, or too many requests from its address in its name had no
        valid signature: wait. `too-many-requests`. It has exceeded `--user-max-changes`: `too-many-changes`.
      headers: { Retry-After: { $ref: "#/components/headers/RetryAfter" } }
      content:
        application/problem+json:
          schema:
            title: TooManyRequestsProblem
            allOf:
              - $ref: "#/components/schemas/Problem"
              - properties: { code: { enum: [too-many-requests, too-many-changes] } }
    Unavailable:
      description: |
        `store-unavailable`, `quorum-unconfirmed`, `busy`: try again. `store-migrated`: use a node of the cluster to which
        the control plane was migrated. `node-restarted`: sign the request again. `audit-unreadable`: repair the file on the node's host.
      headers: { Retry-After: { $ref: "#/components/headers/RetryAfter" } }
      content:
        application/problem+json:
          schema:
            title: UnavailableProblem
            allOf:
              - $ref: "#/components/schemas/Problem"
              - properties: { code: { enum: [store-unavailable, store-migrated, quorum-unconfirmed, busy, node-restarted, audit-unreadable] } }
    WriteUnavailable:
      description: |
        `store-unavailable`, `quorum-unconfirmed`, `busy`: nothing was written, try again. `store-migrated`: nothing was
        written; use a node of the cluster to which the control plane was migrated. `outcome-unknown`: the write may or may not
        have happened, read before you retry. `node-restarted`: nothing was written; sign the request again.
      headers: { Retry-After: { $ref: "#/components/headers/RetryAfter" } }
      content:
        application/problem+json:
          schema:
            title: WriteUnavailableProblem
            allOf:
              - $ref: "#/components/schemas/Problem"
              - properties: { code: { enum: [store-unavailable, store-migrated, quorum-unconfirmed, outcome-unknown, busy, node-restarted] } }
