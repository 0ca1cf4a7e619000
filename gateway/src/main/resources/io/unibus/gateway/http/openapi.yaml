# Generated from api/gateway.txt and api/gateway-http.yaml. Do not edit.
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
      summary: "Get the versions, the endpoint and the limits of the gateway"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Hello"
        default:
          $ref: "#/components/responses/Problem"
  /rooms:
    get:
      operationId: rooms.list
      summary: List the rooms
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Rooms"
        default:
          $ref: "#/components/responses/Problem"
    post:
      operationId: rooms.create
      summary: "Create a room, encrypted by default"
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/NewRoom"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Room"
        default:
          $ref: "#/components/responses/Problem"
  /rooms/{room}/join:
    post:
      operationId: rooms.join
      summary: "Join a room, as any route that names it does"
      parameters:
      - $ref: "#/components/parameters/room"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Room"
        default:
          $ref: "#/components/responses/Problem"
  /rooms/{room}/leave:
    post:
      operationId: rooms.leave
      summary: Leave a room
      parameters:
      - $ref: "#/components/parameters/room"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
        default:
          $ref: "#/components/responses/Problem"
  /rooms/{room}:
    delete:
      operationId: rooms.delete
      summary: Delete a room
      parameters:
      - $ref: "#/components/parameters/room"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
        default:
          $ref: "#/components/responses/Problem"
  /rooms/{room}/rekey:
    post:
      operationId: rooms.rekey
      summary: Give a room a new key
      parameters:
      - $ref: "#/components/parameters/room"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
        default:
          $ref: "#/components/responses/Problem"
  /rooms/{room}/upgrade:
    post:
      operationId: rooms.upgrade
      summary: "Give an old queue all that a new one has, which shuts out its peers of 0.7.0"
      parameters:
      - $ref: "#/components/parameters/room"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Room"
        default:
          $ref: "#/components/responses/Problem"
  /rooms/{room}/members:
    get:
      operationId: members.list
      summary: List the members
      parameters:
      - $ref: "#/components/parameters/room"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Members"
        default:
          $ref: "#/components/responses/Problem"
    post:
      operationId: members.invite
      summary: Invite an endpoint
      parameters:
      - $ref: "#/components/parameters/room"
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/NewMember"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Member"
        default:
          $ref: "#/components/responses/Problem"
  /rooms/{room}/members/{endpoint}/allow:
    post:
      operationId: members.allow
      summary: Replace the rights of a member
      parameters:
      - $ref: "#/components/parameters/room"
      - $ref: "#/components/parameters/endpoint"
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/Rights"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
        default:
          $ref: "#/components/responses/Problem"
  /rooms/{room}/members/{endpoint}/promote:
    post:
      operationId: members.promote
      summary: Make a member an owner
      parameters:
      - $ref: "#/components/parameters/room"
      - $ref: "#/components/parameters/endpoint"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
        default:
          $ref: "#/components/responses/Problem"
  /rooms/{room}/allow:
    post:
      operationId: rooms.allow
      summary: Replace the rights of the members who have none of their own
      parameters:
      - $ref: "#/components/parameters/room"
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/DefaultRights"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
        default:
          $ref: "#/components/responses/Problem"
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
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Removal"
        default:
          $ref: "#/components/responses/Problem"
  /invitations:
    get:
      operationId: invitations.list
      summary: List the invitations; join or leave their rooms
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Invitations"
        default:
          $ref: "#/components/responses/Problem"
  /invitations/accept:
    post:
      operationId: invitations.accept
      summary: Accept the invitations of these endpoints from now on
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/Inviters"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
        default:
          $ref: "#/components/responses/Problem"
  /strings:
    post:
      operationId: strings.create
      summary: Make an invitation string; only this answer has the secret
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/NewString"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/InvitationString"
        default:
          $ref: "#/components/responses/Problem"
    get:
      operationId: strings.list
      summary: List the invitation strings
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/InvitationStrings"
        default:
          $ref: "#/components/responses/Problem"
  /strings/{id}:
    delete:
      operationId: strings.revoke
      summary: Revoke an invitation string
      parameters:
      - $ref: "#/components/parameters/id"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/InvitationString"
        default:
          $ref: "#/components/responses/Problem"
  /rooms/{room}/messages:
    post:
      operationId: publish
      summary: Publish a message
      parameters:
      - $ref: "#/components/parameters/room"
      requestBody:
        $ref: "#/components/requestBodies/Content"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Receipt"
        default:
          $ref: "#/components/responses/Problem"
    get:
      operationId: subscribe
      summary: "Follow the messages, by default from now"
      parameters:
      - $ref: "#/components/parameters/room"
      - $ref: "#/components/parameters/from"
      - $ref: "#/components/parameters/after"
      - $ref: "#/components/parameters/ago_ms"
      - $ref: "#/components/parameters/max_age_ms"
      - $ref: "#/components/parameters/saved"
      - $ref: "#/components/parameters/loss_items"
      - $ref: "#/components/parameters/Last-Event-ID"
      responses:
        "200":
          description: Events.
          content:
            text/event-stream:
              x-item:
                $ref: "#/components/schemas/Message"
        default:
          $ref: "#/components/responses/Problem"
  /rooms/{room}/history:
    get:
      operationId: history
      summary: "Read the history up to its end, by default from the beginning"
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
          content:
            text/event-stream:
              x-item:
                $ref: "#/components/schemas/Message"
        default:
          $ref: "#/components/responses/Problem"
  /rooms/{room}/page:
    get:
      operationId: page
      summary: "Get the newest messages before a cursor, oldest first"
      parameters:
      - $ref: "#/components/parameters/room"
      - $ref: "#/components/parameters/before"
      - $ref: "#/components/parameters/limit"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Page"
        default:
          $ref: "#/components/responses/Problem"
  /rooms/{room}/requests/{service}:
    post:
      operationId: request
      summary: "Call a service and wait for the whole reply, 30 s by default"
      parameters:
      - $ref: "#/components/parameters/room"
      - $ref: "#/components/parameters/service"
      - $ref: "#/components/parameters/timeout_ms"
      - $ref: "#/components/parameters/header"
      - $ref: "#/components/parameters/workers"
      - $ref: "#/components/parameters/instance"
      - $ref: "#/components/parameters/idempotent"
      - $ref: "#/components/parameters/wait"
      requestBody:
        $ref: "#/components/requestBodies/Content"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Reply"
        default:
          $ref: "#/components/responses/Problem"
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
      - $ref: "#/components/parameters/instance"
      - $ref: "#/components/parameters/idempotent"
      - $ref: "#/components/parameters/wait"
      - $ref: "#/components/parameters/two_way"
      - $ref: "#/components/parameters/half_close"
      requestBody:
        $ref: "#/components/requestBodies/Content"
      responses:
        "200":
          description: |
            The bytes of the parts as they come, with the type of the first, for which the status waits. A later
            failure breaks the connection. With `Accept: text/event-stream`, events instead.
            If the server behind `serve --http` refuses, its body comes with a status of 4xx or 5xx, and with a header
            such as `Unibus-Error: http-429`.
          content:
            text/event-stream:
              x-item:
                $ref: "#/components/schemas/Part"
            '*/*': {}
        default:
          $ref: "#/components/responses/Problem"
        "204":
          description: The call has succeeded without a part.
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
      - $ref: "#/components/parameters/confirms_end"
      responses:
        "200":
          description: Events.
          content:
            text/event-stream:
              x-item:
                $ref: "#/components/schemas/IncomingCall"
        default:
          $ref: "#/components/responses/Problem"
  /rooms/{room}/present:
    get:
      operationId: present
      summary: List who is present
      parameters:
      - $ref: "#/components/parameters/room"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Instances"
        default:
          $ref: "#/components/responses/Problem"
  /rooms/{room}/presence:
    get:
      operationId: presence
      summary: Follow who comes and goes
      parameters:
      - $ref: "#/components/parameters/room"
      responses:
        "200":
          description: Events.
          content:
            text/event-stream:
              x-item:
                $ref: "#/components/schemas/PresenceEvent"
        default:
          $ref: "#/components/responses/Problem"
  /rooms/{room}/jobs:
    post:
      operationId: jobs.submit
      summary: Submit a job
      parameters:
      - $ref: "#/components/parameters/room"
      - $ref: "#/components/parameters/job_service"
      - $ref: "#/components/parameters/key"
      - $ref: "#/components/parameters/lease_ms"
      - $ref: "#/components/parameters/attempts"
      - $ref: "#/components/parameters/delay_ms"
      - $ref: "#/components/parameters/at"
      - $ref: "#/components/parameters/priority"
      - $ref: "#/components/parameters/group"
      - $ref: "#/components/parameters/time_limit_ms"
      - $ref: "#/components/parameters/backoff_ms"
      - $ref: "#/components/parameters/inline_limit"
      - $ref: "#/components/parameters/header"
      - $ref: "#/components/parameters/rerun_expired"
      - $ref: "#/components/parameters/tenant"
      - $ref: "#/components/parameters/tag"
      - $ref: "#/components/parameters/if_busy"
      - $ref: "#/components/parameters/debounce_ms"
      - $ref: "#/components/parameters/max_delay_ms"
      - $ref: "#/components/parameters/submit_timeout_ms"
      requestBody:
        $ref: "#/components/requestBodies/Content"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Job"
        default:
          $ref: "#/components/responses/Problem"
    get:
      operationId: jobs.list
      summary: List the jobs
      parameters:
      - $ref: "#/components/parameters/room"
      - $ref: "#/components/parameters/phases"
      - $ref: "#/components/parameters/limit"
      - $ref: "#/components/parameters/listed_group"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Jobs"
        default:
          $ref: "#/components/responses/Problem"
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
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Job"
        default:
          $ref: "#/components/responses/Problem"
  /rooms/{room}/job-search:
    get:
      operationId: jobs.search
      summary: "Find open and ended jobs, newest first; while there is `next`, repeat it with that as `after`"
      parameters:
      - $ref: "#/components/parameters/room"
      - $ref: "#/components/parameters/found_key"
      - $ref: "#/components/parameters/found_tag"
      - $ref: "#/components/parameters/found_tenant"
      - $ref: "#/components/parameters/found_service"
      - $ref: "#/components/parameters/found_phases"
      - $ref: "#/components/parameters/found_error"
      - $ref: "#/components/parameters/since"
      - $ref: "#/components/parameters/until"
      - $ref: "#/components/parameters/found_after"
      - $ref: "#/components/parameters/found_limit"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/FoundJobs"
        default:
          $ref: "#/components/responses/Problem"
  /rooms/{room}/jobs/{id}/result:
    get:
      operationId: jobs.wait
      summary: Wait for the result of a job
      parameters:
      - $ref: "#/components/parameters/room"
      - $ref: "#/components/parameters/id"
      - $ref: "#/components/parameters/timeout_ms"
      - $ref: "#/components/parameters/takes_files"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/JobResult"
        default:
          $ref: "#/components/responses/Problem"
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
      - $ref: "#/components/parameters/drop_old_results"
      - $ref: "#/components/parameters/inline_limit"
      - $ref: "#/components/parameters/confirms_start"
      - $ref: "#/components/parameters/rate_starts"
      - $ref: "#/components/parameters/rate_period_ms"
      - $ref: "#/components/parameters/confirms_end"
      - $ref: "#/components/parameters/takes_files"
      - $ref: "#/components/parameters/park_at_once"
      - $ref: "#/components/parameters/runs_undos"
      - $ref: "#/components/parameters/tenant_concurrency"
      - $ref: "#/components/parameters/tenant_rate_starts"
      - $ref: "#/components/parameters/tenant_rate_period_ms"
      - $ref: "#/components/parameters/work_attempts"
      - $ref: "#/components/parameters/retry_for_ms"
      - $ref: "#/components/parameters/backoff_ms"
      - $ref: "#/components/parameters/time_limit_ms"
      - $ref: "#/components/parameters/total_concurrency"
      responses:
        "200":
          description: Events.
          content:
            text/event-stream:
              x-item:
                $ref: "#/components/schemas/IncomingJob"
        default:
          $ref: "#/components/responses/Problem"
  /rooms/{room}/job-batches:
    post:
      operationId: jobs.submit_all
      summary: "Submit up to 10,000 jobs in their order; after a refusal, `accepted` lists those that were stored"
      parameters:
      - $ref: "#/components/parameters/room"
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/NewJobs"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Jobs"
        default:
          $ref: "#/components/responses/Problem"
  /rooms/{room}/jobs/{id}/content:
    get:
      operationId: jobs.content
      summary: Get what was submitted as a job of a queue
      parameters:
      - $ref: "#/components/parameters/room"
      - $ref: "#/components/parameters/id"
      - $ref: "#/components/parameters/takes_files"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/JobContent"
        default:
          $ref: "#/components/responses/Problem"
  /rooms/{room}/jobs/{id}/cancel:
    post:
      operationId: jobs.cancel
      summary: Cancel a job of a queue
      parameters:
      - $ref: "#/components/parameters/room"
      - $ref: "#/components/parameters/id"
      - $ref: "#/components/parameters/force"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Change"
        default:
          $ref: "#/components/responses/Problem"
  /rooms/{room}/jobs/{id}/retry:
    post:
      operationId: jobs.retry
      summary: Give a failed job its attempts again
      parameters:
      - $ref: "#/components/parameters/room"
      - $ref: "#/components/parameters/id"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Change"
        default:
          $ref: "#/components/responses/Problem"
  /rooms/{room}/jobs/{id}/forget:
    post:
      operationId: jobs.forget
      summary: Drop a failed job and free its key
      parameters:
      - $ref: "#/components/parameters/room"
      - $ref: "#/components/parameters/id"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Change"
        default:
          $ref: "#/components/responses/Problem"
  /rooms/{room}/jobs/{id}/run-now:
    post:
      operationId: jobs.run_now
      summary: End the delay or the backoff of a job
      parameters:
      - $ref: "#/components/parameters/room"
      - $ref: "#/components/parameters/id"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Change"
        default:
          $ref: "#/components/responses/Problem"
  /rooms/{room}/jobs/{id}/accept-new-path:
    post:
      operationId: jobs.accept_new_path
      summary: Let a stuck job take the path of its new handler
      parameters:
      - $ref: "#/components/parameters/room"
      - $ref: "#/components/parameters/id"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Change"
        default:
          $ref: "#/components/responses/Problem"
  /rooms/{room}/services/{service}/pause:
    post:
      operationId: jobs.pause
      summary: Start no further job of a service
      parameters:
      - $ref: "#/components/parameters/room"
      - $ref: "#/components/parameters/service"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Change"
        default:
          $ref: "#/components/responses/Problem"
  /rooms/{room}/services/{service}/resume:
    post:
      operationId: jobs.resume
      summary: End the pause of a service
      parameters:
      - $ref: "#/components/parameters/room"
      - $ref: "#/components/parameters/service"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Change"
        default:
          $ref: "#/components/responses/Problem"
  /rooms/{room}/job-stats:
    get:
      operationId: jobs.stats
      summary: Count the jobs of a queue
      parameters:
      - $ref: "#/components/parameters/room"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/QueueStats"
        default:
          $ref: "#/components/responses/Problem"
  /rooms/{room}/job-metrics:
    get:
      operationId: jobs.metrics
      summary: "Serve the metrics of a queue and of this worker for Prometheus, while this stream lasts"
      parameters:
      - $ref: "#/components/parameters/room"
      - $ref: "#/components/parameters/listen"
      responses:
        "200":
          description: Events.
          content:
            text/event-stream:
              x-item:
                $ref: "#/components/schemas/MetricsAddress"
        default:
          $ref: "#/components/responses/Problem"
  /rooms/{room}/schedules:
    get:
      operationId: schedules.list
      summary: List the schedules of a queue
      parameters:
      - $ref: "#/components/parameters/room"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Schedules"
        default:
          $ref: "#/components/responses/Problem"
  /rooms/{room}/schedules/{name}:
    post:
      operationId: schedules.set
      summary: "Store a schedule, in place of one with this name"
      parameters:
      - $ref: "#/components/parameters/room"
      - $ref: "#/components/parameters/name"
      - $ref: "#/components/parameters/cron"
      - $ref: "#/components/parameters/zone"
      - $ref: "#/components/parameters/job_service"
      - $ref: "#/components/parameters/lease_ms"
      - $ref: "#/components/parameters/attempts"
      - $ref: "#/components/parameters/priority"
      - $ref: "#/components/parameters/group"
      - $ref: "#/components/parameters/time_limit_ms"
      - $ref: "#/components/parameters/backoff_ms"
      - $ref: "#/components/parameters/inline_limit"
      - $ref: "#/components/parameters/header"
      - $ref: "#/components/parameters/tenant"
      - $ref: "#/components/parameters/tag"
      - $ref: "#/components/parameters/if_busy"
      requestBody:
        $ref: "#/components/requestBodies/Content"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Schedule"
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: schedules.remove
      summary: Remove a schedule
      parameters:
      - $ref: "#/components/parameters/room"
      - $ref: "#/components/parameters/name"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Change"
        default:
          $ref: "#/components/responses/Problem"
  /flush:
    post:
      operationId: flush
      summary: "Wait until the outcomes of the finished jobs are stored, and list those that are not in time"
      parameters:
      - $ref: "#/components/parameters/flush_timeout_ms"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Flush"
        default:
          $ref: "#/components/responses/Problem"
  /streams/{stream}/started:
    post:
      operationId: started
      summary: Report that the handler of an incoming job begins
      parameters:
      - $ref: "#/components/parameters/stream"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
        default:
          $ref: "#/components/responses/Problem"
  /streams/{stream}/progress:
    post:
      operationId: progress
      summary: "Report how far an incoming job is, in at most 256 bytes"
      parameters:
      - $ref: "#/components/parameters/stream"
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/Progress"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
        default:
          $ref: "#/components/responses/Problem"
  /streams/{stream}/steps/{name}:
    get:
      operationId: steps.find
      summary: Get the stored value of a step of an incoming job
      parameters:
      - $ref: "#/components/parameters/stream"
      - $ref: "#/components/parameters/name"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/FoundStep"
        default:
          $ref: "#/components/responses/Problem"
    post:
      operationId: steps.store
      summary: "Store the value of a step unless it has one, and get the value that counts"
      parameters:
      - $ref: "#/components/parameters/stream"
      - $ref: "#/components/parameters/name"
      - $ref: "#/components/parameters/ordered"
      requestBody:
        $ref: "#/components/requestBodies/Content"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Content"
        default:
          $ref: "#/components/responses/Problem"
  /streams/{stream}/sleeps/{name}:
    post:
      operationId: sleep
      summary: "Let an incoming job sleep; if `asleep` is true, finish its stream, and the job comes again later"
      parameters:
      - $ref: "#/components/parameters/stream"
      - $ref: "#/components/parameters/name"
      - $ref: "#/components/parameters/duration_ms"
      - $ref: "#/components/parameters/pending"
      - $ref: "#/components/parameters/until_ms"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Sleep"
        default:
          $ref: "#/components/responses/Problem"
  /streams/{stream}/children:
    post:
      operationId: children.spawn
      summary: "Start children of an incoming job, once for each name; `asleep` is as for a sleep"
      parameters:
      - $ref: "#/components/parameters/stream"
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/NewChildren"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Spawn"
        default:
          $ref: "#/components/responses/Problem"
  /streams/{stream}/joins/{name}:
    post:
      operationId: children.join
      summary: "Wait for children; while outcomes are missing, repeat it with their number so far as `offset`"
      parameters:
      - $ref: "#/components/parameters/stream"
      - $ref: "#/components/parameters/name"
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/JoinRequest"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Join"
        default:
          $ref: "#/components/responses/Problem"
  /streams/{stream}/signal-waits/{name}:
    post:
      operationId: signals.wait
      summary: "Wait for a signal; after the time-out, the answer has none"
      parameters:
      - $ref: "#/components/parameters/stream"
      - $ref: "#/components/parameters/name"
      - $ref: "#/components/parameters/signal"
      - $ref: "#/components/parameters/signal_allow"
      - $ref: "#/components/parameters/signal_timeout_ms"
      - $ref: "#/components/parameters/pending"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/SignalWait"
        default:
          $ref: "#/components/responses/Problem"
  /streams/{stream}/owe-undo:
    post:
      operationId: undos.owe
      summary: "Begin a try of a step with an undo, for which a cancel of the incoming job then waits"
      parameters:
      - $ref: "#/components/parameters/stream"
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/UndoableStep"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
        default:
          $ref: "#/components/responses/Problem"
  /streams/{stream}/settle-undo:
    post:
      operationId: undos.settle
      summary: "End a try of a step with an undo, after its value is stored or its work has failed"
      parameters:
      - $ref: "#/components/parameters/stream"
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/SettledStep"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
        default:
          $ref: "#/components/responses/Problem"
  /streams/{stream}/past:
    get:
      operationId: runs.past
      summary: "Get the names of the steps of an incoming job, the events of its earlier runs, and the first outcomes"
      parameters:
      - $ref: "#/components/parameters/stream"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/RunPast"
        default:
          $ref: "#/components/responses/Problem"
  /streams/{stream}/outcomes:
    get:
      operationId: runs.read
      summary: "Get the outcomes in some steps of an incoming job, for a replay"
      parameters:
      - $ref: "#/components/parameters/stream"
      - $ref: "#/components/parameters/step_offset"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/RunPage"
        default:
          $ref: "#/components/responses/Problem"
  /streams/{stream}/note:
    post:
      operationId: runs.note
      summary: Add events to those that the next step of an incoming job stores
      parameters:
      - $ref: "#/components/parameters/stream"
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/RunNote"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
        default:
          $ref: "#/components/responses/Problem"
  /streams/{stream}/save:
    post:
      operationId: runs.save
      summary: "Withdraw cancelled waits of an incoming job, and store its events"
      parameters:
      - $ref: "#/components/parameters/stream"
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/RunSave"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
        default:
          $ref: "#/components/responses/Problem"
  /streams/{stream}/watch:
    post:
      operationId: runs.watch
      summary: "Wait until pending waits of an incoming job are ready, or until it should park"
      parameters:
      - $ref: "#/components/parameters/stream"
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/RunWatch"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/RunWake"
        default:
          $ref: "#/components/responses/Problem"
  /streams/{stream}/park:
    post:
      operationId: runs.park
      summary: End the attempt at an incoming job until one of its pending waits can end
      parameters:
      - $ref: "#/components/parameters/stream"
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/RunPark"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
        default:
          $ref: "#/components/responses/Problem"
  /streams/{stream}/output:
    post:
      operationId: emit
      summary: Show at most 64 KiB to the followers of an incoming job
      parameters:
      - $ref: "#/components/parameters/stream"
      - $ref: "#/components/parameters/step"
      - $ref: "#/components/parameters/step_try"
      requestBody:
        $ref: "#/components/requestBodies/Content"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
        default:
          $ref: "#/components/responses/Problem"
  /rooms/{room}/jobs/{id}/signals/{name}:
    post:
      operationId: jobs.signal
      summary: Send a signal of at most 64 KiB to a job
      parameters:
      - $ref: "#/components/parameters/room"
      - $ref: "#/components/parameters/id"
      - $ref: "#/components/parameters/name"
      requestBody:
        $ref: "#/components/requestBodies/Content"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Change"
        default:
          $ref: "#/components/responses/Problem"
  /rooms/{room}/jobs/{id}/steps/{name}:
    get:
      operationId: jobs.step
      summary: Get the value of a step of an open or failed job
      parameters:
      - $ref: "#/components/parameters/room"
      - $ref: "#/components/parameters/id"
      - $ref: "#/components/parameters/name"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/FoundStep"
        default:
          $ref: "#/components/responses/Problem"
  /streams/{stream}/questions/{name}:
    post:
      operationId: questions.ask
      summary: "Ask a person; after the time-out, the response has no answer"
      parameters:
      - $ref: "#/components/parameters/stream"
      - $ref: "#/components/parameters/name"
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/QuestionRequest"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/QuestionWait"
        default:
          $ref: "#/components/responses/Problem"
  /rooms/{room}/questions:
    get:
      operationId: questions.list
      summary: "List the open questions, oldest first"
      parameters:
      - $ref: "#/components/parameters/room"
      - $ref: "#/components/parameters/asking_job"
      - $ref: "#/components/parameters/after_question"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Questions"
        default:
          $ref: "#/components/responses/Problem"
  /rooms/{room}/answers:
    post:
      operationId: questions.answer
      summary: Answer the open question of a job
      parameters:
      - $ref: "#/components/parameters/room"
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/AnswerRequest"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Change"
        default:
          $ref: "#/components/responses/Problem"
  /rooms/{room}/questions/again:
    post:
      operationId: questions.ask_again
      summary: Have a worker ask an open question anew; only an owner may
      parameters:
      - $ref: "#/components/parameters/room"
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/AskAgainRequest"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
        default:
          $ref: "#/components/responses/Problem"
  /rooms/{room}/jobs/{id}/output:
    get:
      operationId: jobs.output
      summary: Follow the live output of a job until it has ended
      parameters:
      - $ref: "#/components/parameters/room"
      - $ref: "#/components/parameters/id"
      responses:
        "200":
          description: Events.
          content:
            text/event-stream:
              x-item:
                $ref: "#/components/schemas/OutputPart"
        default:
          $ref: "#/components/responses/Problem"
  /rooms/{room}/values/{name}:
    get:
      operationId: values.get
      summary: "Get a value, if the name has one"
      parameters:
      - $ref: "#/components/parameters/room"
      - $ref: "#/components/parameters/name"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/FoundValue"
        default:
          $ref: "#/components/responses/Problem"
    post:
      operationId: values.put
      summary: Store a value of at most 64 KiB
      parameters:
      - $ref: "#/components/parameters/room"
      - $ref: "#/components/parameters/name"
      - $ref: "#/components/parameters/if_version"
      requestBody:
        $ref: "#/components/requestBodies/Content"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ValueVersion"
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: values.delete
      summary: Delete a value
      parameters:
      - $ref: "#/components/parameters/room"
      - $ref: "#/components/parameters/name"
      - $ref: "#/components/parameters/if_version"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Change"
        default:
          $ref: "#/components/responses/Problem"
  /rooms/{room}/values:
    get:
      operationId: values.list
      summary: List the values of a queue by name
      parameters:
      - $ref: "#/components/parameters/room"
      - $ref: "#/components/parameters/prefix"
      - $ref: "#/components/parameters/after_name"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Values"
        default:
          $ref: "#/components/responses/Problem"
  /rooms/{room}/value-changes:
    get:
      operationId: values.watch
      summary: Follow the present values and their changes
      parameters:
      - $ref: "#/components/parameters/room"
      - $ref: "#/components/parameters/prefix"
      responses:
        "200":
          description: Events.
          content:
            text/event-stream:
              x-item:
                $ref: "#/components/schemas/ValueChange"
        default:
          $ref: "#/components/responses/Problem"
  /rooms/{room}/jobs/{id}/turn:
    post:
      operationId: turns.begin
      summary: "Store the turn of an agent's job, and get what the agent remembers"
      parameters:
      - $ref: "#/components/parameters/room"
      - $ref: "#/components/parameters/id"
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/TurnRequest"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/BegunTurn"
        default:
          $ref: "#/components/responses/Problem"
  /rooms/{room}/jobs/{id}/turn-notes:
    post:
      operationId: turns.note
      summary: Keep a text of the model or the state of a tool's call in a turn
      parameters:
      - $ref: "#/components/parameters/room"
      - $ref: "#/components/parameters/id"
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/TurnNote"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
        default:
          $ref: "#/components/responses/Problem"
  /rooms/{room}/jobs/{id}/turn-messages:
    post:
      operationId: turns.finish
      summary: Store the new messages of a turn
      parameters:
      - $ref: "#/components/parameters/room"
      - $ref: "#/components/parameters/id"
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/TurnMessages"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
        default:
          $ref: "#/components/responses/Problem"
  /rooms/{room}/conversations:
    get:
      operationId: conversations.list
      summary: "List the conversations of a queue, in no order"
      parameters:
      - $ref: "#/components/parameters/room"
      - $ref: "#/components/parameters/after_conversation"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Conversations"
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: conversations.delete
      summary: Delete the conversations of a group
      parameters:
      - $ref: "#/components/parameters/room"
      - $ref: "#/components/parameters/conversation_group"
      - $ref: "#/components/parameters/conversation_service"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Change"
        default:
          $ref: "#/components/responses/Problem"
  /rooms/{room}/turns:
    get:
      operationId: conversations.turns
      summary: "List the turns of a group, oldest first in each service"
      parameters:
      - $ref: "#/components/parameters/room"
      - $ref: "#/components/parameters/conversation_group"
      - $ref: "#/components/parameters/conversation_service"
      - $ref: "#/components/parameters/after_conversation"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Turns"
        default:
          $ref: "#/components/responses/Problem"
  /events:
    get:
      operationId: events
      summary: Follow the events of the client; gateway/PROTOCOL.md lists their further fields
      responses:
        "200":
          description: Events.
          content:
            text/event-stream:
              x-item:
                $ref: "#/components/schemas/ClientEvent"
        default:
          $ref: "#/components/responses/Problem"
  /streams/{stream}/ack:
    post:
      operationId: ack
      summary: Confirm the messages of a subscription with a saved position
      parameters:
      - $ref: "#/components/parameters/stream"
      - $ref: "#/components/parameters/seq"
      - $ref: "#/components/parameters/confirmed"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
        default:
          $ref: "#/components/responses/Problem"
  /streams/{stream}/reply:
    post:
      operationId: reply
      summary: Set the result of an incoming job; then finish its stream without a body
      parameters:
      - $ref: "#/components/parameters/stream"
      requestBody:
        $ref: "#/components/requestBodies/Content"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
        default:
          $ref: "#/components/responses/Problem"
  /rooms/{room}/files/{name}:
    post:
      operationId: files.put
      summary: "Store a file of up to 64 GiB, and announce it"
      parameters:
      - $ref: "#/components/parameters/room"
      - $ref: "#/components/parameters/name"
      - $ref: "#/components/parameters/keep_ms"
      requestBody:
        $ref: "#/components/requestBodies/Content"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/File"
        default:
          $ref: "#/components/responses/Problem"
    get:
      operationId: files.get
      summary: Describe the file with this name or id
      parameters:
      - $ref: "#/components/parameters/room"
      - $ref: "#/components/parameters/name"
      - $ref: "#/components/parameters/timeout_ms"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/File"
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: files.delete
      summary: Delete the file with this name or id
      parameters:
      - $ref: "#/components/parameters/room"
      - $ref: "#/components/parameters/name"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
        default:
          $ref: "#/components/responses/Problem"
  /rooms/{room}/files/{name}/content:
    get:
      operationId: files.read
      summary: Download the file with this name or id; a failure breaks the connection
      parameters:
      - $ref: "#/components/parameters/room"
      - $ref: "#/components/parameters/name"
      responses:
        "200":
          description: Done.
          content:
            text/event-stream:
              x-item:
                $ref: "#/components/schemas/Part"
            application/octet-stream: {}
        default:
          $ref: "#/components/responses/Problem"
        "204":
          description: The file is empty.
  /rooms/{room}/files:
    get:
      operationId: files.list
      summary: List the stored files
      parameters:
      - $ref: "#/components/parameters/room"
      - $ref: "#/components/parameters/all"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Files"
        default:
          $ref: "#/components/responses/Problem"
  /streams/{stream}:
    delete:
      operationId: cancel
      summary: "Cancel a stream or an incoming call, or give up a job"
      parameters:
      - $ref: "#/components/parameters/stream"
      - $ref: "#/components/parameters/give_up"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
        default:
          $ref: "#/components/responses/Problem"
  /streams/{stream}/send:
    post:
      operationId: send
      summary: Send a part of a two-way or incoming call; answered when the other side has room
      parameters:
      - $ref: "#/components/parameters/stream"
      requestBody:
        $ref: "#/components/requestBodies/Content"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
        default:
          $ref: "#/components/responses/Problem"
  /streams/{stream}/finish:
    post:
      operationId: finish
      summary: "End this side of a call, with an optional last part, or give the result of a job"
      parameters:
      - $ref: "#/components/parameters/stream"
      - $ref: "#/components/parameters/error"
      - $ref: "#/components/parameters/permanent"
      - $ref: "#/components/parameters/retry_after_ms"
      - $ref: "#/components/parameters/half_close"
      requestBody:
        $ref: "#/components/requestBodies/Content"
      responses:
        "200":
          description: Done.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
        default:
          $ref: "#/components/responses/Problem"
components:
  parameters:
    room:
      name: room
      in: path
      required: true
      schema:
        type: string
      description: A subject or an id.
    endpoint:
      name: endpoint
      in: path
      required: true
      schema:
        type: string
    id:
      name: id
      in: path
      required: true
      schema:
        type: string
    from:
      name: from
      in: query
      schema:
        type: string
        enum:
        - now
        - beginning
      description: "Give at most one of `from`, `after` and `ago_ms`."
    after:
      name: after
      in: query
      schema:
        type: string
      description: "A cursor, or a position."
    ago_ms:
      name: ago_ms
      in: query
      schema:
        type: integer
        format: int64
    max_age_ms:
      name: max_age_ms
      in: query
      schema:
        type: integer
        format: int64
      description: Skips older messages.
    saved:
      name: saved
      in: query
      schema:
        type: string
      description: "The name of a saved position, which wins over any other start. Only `ack` moves it, and at most 256 messages or 1 MiB come ahead of that. Without a position, it begins at the beginning by default."
    loss_items:
      name: loss_items
      in: query
      schema:
        type: boolean
      description: "With `saved`, a loss comes as an item with `loss`, and does not end the stream as `messages-lost`."
    limit:
      name: limit
      in: query
      schema:
        type: integer
        format: int64
    before:
      name: before
      in: query
      schema:
        type: string
      description: A cursor.
    service:
      name: service
      in: path
      required: true
      schema:
        type: string
    timeout_ms:
      name: timeout_ms
      in: query
      schema:
        type: integer
        format: int64
      description: 0 is none.
    header:
      name: header
      in: query
      schema:
        type: array
        items:
          type: string
      description: "A header of the call or job, as NAME:VALUE."
    workers:
      name: workers
      in: query
      schema:
        type: array
        items:
          type: string
      description: Only these endpoints may answer.
    instance:
      name: instance
      in: query
      schema:
        type: string
      description: Only the instance with this id may get the call.
    idempotent:
      name: idempotent
      in: query
      schema:
        type: boolean
      description: Another worker may repeat it.
    wait:
      name: wait
      in: query
      schema:
        type: boolean
      description: Waits until the time-out for a worker with a free slot.
    two_way:
      name: two_way
      in: query
      schema:
        type: boolean
      description: "Further parts follow by `send`, until `finish`. The answer is a stream of events."
    half_close:
      name: half_close
      in: query
      schema:
        type: boolean
      description: "A two-way call gets the event `end` when the reply ends. At `finish`, an incoming call ends only its reply."
    description:
      name: description
      in: query
      schema:
        type: string
    concurrency:
      name: concurrency
      in: query
      schema:
        type: integer
        format: int64
      description: 16 by default.
    allow:
      name: allow
      in: query
      schema:
        type: array
        items:
          type: string
      description: Only these endpoints may use it.
    confirms_end:
      name: confirms_end
      in: query
      schema:
        type: boolean
      description: Promises to finish or delete the stream of a cancelled call or job when its handler has ended. Its slot is taken until then.
    job_service:
      name: service
      in: query
      required: true
      schema:
        type: string
    key:
      name: key
      in: query
      schema:
        type: string
      description: A second job with this key is the first.
    lease_ms:
      name: lease_ms
      in: query
      schema:
        type: integer
        format: int64
    attempts:
      name: attempts
      in: query
      schema:
        type: integer
        format: int64
    delay_ms:
      name: delay_ms
      in: query
      schema:
        type: integer
        format: int64
      description: How long the job waits. Needs a queue.
    at:
      name: at
      in: query
      schema:
        type: string
        format: date-time
      description: "The time until which the job waits, in place of `delay_ms`. Needs a queue."
    priority:
      name: priority
      in: query
      schema:
        type: integer
        format: int64
      description: Higher ones start first; 0 by default. Needs a queue.
    group:
      name: group
      in: query
      schema:
        type: string
      description: "The jobs of a group run one at a time, in their order. Needs a queue."
    time_limit_ms:
      name: time_limit_ms
      in: query
      schema:
        type: integer
        format: int64
      description: How long each run of the handler may take. Needs a queue.
    backoff_ms:
      name: backoff_ms
      in: query
      schema:
        type: integer
        format: int64
      description: The delay after the first failed attempt; 1 s by default. Needs a queue.
    inline_limit:
      name: inline_limit
      in: query
      schema:
        type: integer
        format: int64
      description: The size in bytes above which a queue stores the content or the result as a file; 896 KiB by default.
    rerun_expired:
      name: rerun_expired
      in: query
      schema:
        type: boolean
      description: "Make a new job if the job of this key is done, and the queue no longer has its result."
    tenant:
      name: tenant
      in: query
      schema:
        type: string
      description: The customer for whom the job runs. Tenants take fair turns.
    tag:
      name: tag
      in: query
      schema:
        type: array
        items:
          type: string
      description: "A tag of the job, as NAME=VALUE. Repeat it for further tags."
    if_busy:
      name: if_busy
      in: query
      schema:
        type: string
        enum:
        - wait
        - skip
        - replace
      description: What happens if the group has an open job; `wait` by default.
    debounce_ms:
      name: debounce_ms
      in: query
      schema:
        type: integer
        format: int64
      description: "Replaces the group's job that has not started, and waits for this long."
    max_delay_ms:
      name: max_delay_ms
      in: query
      schema:
        type: integer
        format: int64
      description: How long replacements may put off the first job; ten times `debounce_ms` by default.
    submit_timeout_ms:
      name: timeout_ms
      in: query
      schema:
        type: integer
        format: int64
      description: "After this time, it fails as `not-sent` or as `outcome-unknown`. 0 is none."
    phases:
      name: phases
      in: query
      schema:
        type: array
        items:
          type: string
          enum:
          - waiting
          - delayed
          - running
          - done
          - failed
          - cancelled
      description: "Needs a queue, which by default lists its open and its failed jobs."
    listed_group:
      name: group
      in: query
      schema:
        type: string
      description: Only the jobs of this group. Needs a queue.
    found_key:
      name: key
      in: query
      schema:
        type: string
      description: Only the jobs with this key.
    found_tag:
      name: tag
      in: query
      schema:
        type: array
        items:
          type: string
      description: "Only the jobs with this tag, as NAME=VALUE. Repeat it for further tags."
    found_tenant:
      name: tenant
      in: query
      schema:
        type: string
      description: Only the jobs of this tenant.
    found_service:
      name: service
      in: query
      schema:
        type: string
      description: Only the jobs of this service.
    found_phases:
      name: phases
      in: query
      schema:
        type: array
        items:
          type: string
          enum:
          - waiting
          - delayed
          - running
          - done
          - failed
          - cancelled
      description: Only the jobs in one of these phases.
    found_error:
      name: error
      in: query
      schema:
        type: string
      description: "Only the jobs with an error whose code or message contains this text, in any case."
    since:
      name: since
      in: query
      schema:
        type: string
        format: date-time
      description: "Only the jobs from this time on. A job's time is its end, or its submission while it is open."
    until:
      name: until
      in: query
      schema:
        type: string
        format: date-time
      description: Only the jobs before this time.
    found_after:
      name: after
      in: query
      schema:
        type: string
      description: "The `next` of a response, or the `cursor` of a job."
    found_limit:
      name: limit
      in: query
      schema:
        type: integer
        format: int64
      description: "The most jobs in this response; 100 by default, and at most 1,000."
    takes_files:
      name: takes_files
      in: query
      schema:
        type: boolean
      description: Accepts `file` in place of a large content.
    drop_old_results:
      name: drop_old_results
      in: query
      schema:
        type: boolean
      description: Lets a large result that finds no space displace the oldest ones.
    confirms_start:
      name: confirms_start
      in: query
      schema:
        type: boolean
      description: Promises to report the start of each handler. A time limit counts from then.
    rate_starts:
      name: rate_starts
      in: query
      schema:
        type: integer
        format: int64
      description: The jobs that all workers together may start within `rate_period_ms`. Needs a queue.
    rate_period_ms:
      name: rate_period_ms
      in: query
      schema:
        type: integer
        format: int64
      description: The period of `rate_starts`.
    park_at_once:
      name: park_at_once
      in: query
      schema:
        type: boolean
      description: "Makes a job park as soon as its handler only waits, so that the handler lends no slot."
    runs_undos:
      name: runs_undos
      in: query
      schema:
        type: boolean
      description: "Promises to take no job forward that is undoing. Without it, the attempts at such a job fail as `undo-missing`."
    tenant_concurrency:
      name: tenant_concurrency
      in: query
      schema:
        type: integer
        format: int64
      description: The jobs of one tenant that all workers together may run at once.
    tenant_rate_starts:
      name: tenant_rate_starts
      in: query
      schema:
        type: integer
        format: int64
      description: The jobs of one tenant that all workers together may start within `tenant_rate_period_ms`.
    tenant_rate_period_ms:
      name: tenant_rate_period_ms
      in: query
      schema:
        type: integer
        format: int64
      description: The period of `tenant_rate_starts`.
    work_attempts:
      name: attempts
      in: query
      schema:
        type: integer
        format: int64
      description: "How often a job is tried, unless its submitter has chosen that."
    retry_for_ms:
      name: retry_for_ms
      in: query
      schema:
        type: integer
        format: int64
      description: "How long a failing job is tried again, unless its submitter has chosen the attempts."
    total_concurrency:
      name: total_concurrency
      in: query
      schema:
        type: integer
        format: int64
      description: The handlers that work at once in all services of this program in the queue that give it.
    force:
      name: force
      in: query
      schema:
        type: boolean
      description: Skips the undos of its steps.
    listen:
      name: listen
      in: query
      required: true
      schema:
        type: string
      description: The HOST:PORT at which /metrics is served. The port 0 takes a free one.
    name:
      name: name
      in: path
      required: true
      schema:
        type: string
    cron:
      name: cron
      in: query
      required: true
      schema:
        type: string
      description: "Five fields as in a crontab, or six with the seconds first."
    zone:
      name: zone
      in: query
      schema:
        type: string
      description: A time zone such as Europe/Berlin; UTC by default.
    flush_timeout_ms:
      name: timeout_ms
      in: query
      schema:
        type: integer
        format: int64
      description: 30 s by default; 0 has passed at once.
    stream:
      name: stream
      in: path
      required: true
      schema:
        type: string
      description: "From the event `open`, or from an incoming call or job."
    ordered:
      name: ordered
      in: query
      schema:
        type: boolean
      description: Also answers with the names of the steps that are new.
    duration_ms:
      name: duration_ms
      in: query
      schema:
        type: integer
        format: int64
      description: How long the job sleeps.
    pending:
      name: pending
      in: query
      schema:
        type: boolean
      description: "Only looks, and answers `pending` in place of falling asleep."
    until_ms:
      name: until_ms
      in: query
      schema:
        type: integer
        format: int64
      description: "The end of a pending wait that stores nothing, since 1970. It replaces `duration_ms`."
    signal:
      name: signal
      in: query
      required: true
      schema:
        type: string
      description: The name of the signal.
    signal_allow:
      name: allow
      in: query
      schema:
        type: array
        items:
          type: string
      description: The endpoints that are accepted; by default the owners and the submitter of the root job.
    signal_timeout_ms:
      name: timeout_ms
      in: query
      schema:
        type: integer
        format: int64
      description: None by default; 0 has passed at once.
    step_offset:
      name: offset
      in: query
      schema:
        type: integer
        format: int64
      description: The index of the first step.
    step:
      name: step
      in: query
      schema:
        type: string
      description: The stored name of the step that emits.
    step_try:
      name: step_try
      in: query
      schema:
        type: integer
        format: int64
      description: A number that differs between the tries of that step.
    asking_job:
      name: job
      in: query
      schema:
        type: string
      description: Only the question of this job.
    after_question:
      name: after
      in: query
      schema:
        type: string
      description: The `next` of the previous response.
    if_version:
      name: if_version
      in: query
      schema:
        type: integer
        format: int64
      description: Fails as `value-changed` unless the name has this version. 0 means that it has no value.
    prefix:
      name: prefix
      in: query
      schema:
        type: string
      description: Only the names that begin with it.
    after_name:
      name: after
      in: query
      schema:
        type: string
      description: The last name of a list that had `more`.
    after_conversation:
      name: after
      in: query
      schema:
        type: string
      description: The `next` of the previous response.
    conversation_group:
      name: group
      in: query
      required: true
      schema:
        type: string
      description: The group of the conversation's jobs. It is required.
    conversation_service:
      name: service
      in: query
      schema:
        type: string
      description: Only the conversation with this service.
    seq:
      name: seq
      in: query
      required: true
      schema:
        type: integer
        format: int64
      description: That of the last message that has been handled.
    confirmed:
      name: confirmed
      in: query
      schema:
        type: integer
        format: int64
      description: Moves the saved position only up to this earlier message.
    keep_ms:
      name: keep_ms
      in: query
      schema:
        type: integer
        format: int64
      description: How long the file stays.
    all:
      name: all
      in: query
      schema:
        type: boolean
      description: "Also lists the files of jobs, unfinished uploads and unreadable files."
    give_up:
      name: give_up
      in: query
      schema:
        type: boolean
      description: "Lets a job go on as after a crash, also during a drain."
    error:
      name: error
      in: query
      schema:
        type: string
      description: Fails an incoming call or job with this code; the body is the message.
    permanent:
      name: permanent
      in: query
      schema:
        type: boolean
      description: Fails the job for good.
    retry_after_ms:
      name: retry_after_ms
      in: query
      schema:
        type: integer
        format: int64
      description: Fails this attempt. The next one begins after this time instead of the backoff.
    Last-Event-ID:
      name: Last-Event-ID
      in: header
      schema:
        type: string
      description: "Replaces `from`, `after` and `ago_ms`."
  responses:
    Problem:
      x-codes:
        "400":
        - invalid-params
        - invalid-request
        "401":
        - unauthorized
        "403":
        - foreign-host
        - foreign-origin
        - not-allowed
        - removed
        - revoked
        "404":
        - job-not-found
        - not-found
        - unknown-service
        - unknown-stream
        "405":
        - method-not-allowed
        "409":
        - ambiguous-room
        - cancelled
        - cannot-listen
        - conflict
        - ended
        - state-in-use
        "410":
        - messages-lost
        "413":
        - too-large
        "500":
        - internal
        - local-file
        - sealing
        - state-directory
        "502":
        - abandoned
        - bad-options
        - dropped
        - failed
        - line-too-long
        - no-identity
        - outdated-library
        - parse-error
        - peer-lost
        - room-forged
        - room-forked
        - room-rolled-back
        - unexpected-answer
        - unknown-call
        - unknown-method
        - untrusted-node
        "503":
        - busy
        - closed
        - no-worker
        - not-sent
        - outbox-full
        - overloaded
        - too-slow
        - unreachable
        "504":
        - deadline
        - expired
        - outcome-unknown
        "505":
        - http-version
      description: |
        Decide by `code`. 400: a wrong request. 401: the token. 403: a foreign Host or Origin, or not allowed. 404, 409,
        413: as usual. 502: the worker or the bus has failed. 503: try again (`no-worker`, `busy`, `unreachable`).
        504: a deadline, or an unknown outcome. A node's refusal keeps its status. `ran` says whether a handler has run.
        `x-codes` lists the codes for each status, except those of nodes, queues and handlers.
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
  schemas:
    Answer:
      type: object
      required:
      - text
      - sender
      properties:
        text:
          type: string
        comment:
          type: string
        sender:
          type: string
        sender_name:
          type: string
    AnswerRequest:
      type: object
      required:
      - job
      - text
      properties:
        job:
          type: string
        question:
          type: string
        text:
          type: string
        comment:
          type: string
    AskAgainRequest:
      type: object
      required:
      - job
      properties:
        job:
          type: string
        question:
          type: string
    BegunTurn:
      type: object
      required:
      - turn
      - history
      - untold
      properties:
        turn:
          $ref: "#/components/schemas/Turn"
        group:
          type: string
        history:
          type: string
          description: "The messages of earlier turns, as the text of a JSON array."
        untold:
          type: array
          items:
            $ref: "#/components/schemas/Turn"
    Change:
      type: object
      required:
      - changed
      properties:
        changed:
          type: boolean
        pending:
          type: boolean
          description: "Only for a signal: the job has not accepted it yet, and ignores it unless a wait for its name allows the sender."
    Child:
      type: object
      required:
      - name
      - id
      properties:
        name:
          type: string
        id:
          type: string
    ChildCounts:
      type: object
      required:
      - open
      - done
      - failed
      - total
      properties:
        open:
          type: integer
          format: int64
        done:
          type: integer
          format: int64
        failed:
          type: integer
          format: int64
          description: Includes the cancelled ones.
        total:
          type: integer
          format: int64
    ChildInfo:
      type: object
      required:
      - name
      - id
      - phase
      properties:
        name:
          type: string
        id:
          type: string
        phase:
          type: string
          enum:
          - waiting
          - delayed
          - running
          - done
          - failed
          - cancelled
        error:
          type: string
    ChildOutcome:
      type: object
      required:
      - name
      - id
      properties:
        name:
          type: string
        id:
          type: string
        result:
          $ref: "#/components/schemas/JobResult"
        error:
          $ref: "#/components/schemas/Error"
    ChildRequest:
      type: object
      required:
      - name
      - service
      properties:
        name:
          type: string
        service:
          type: string
        type:
          type: string
        text:
          type: string
        data:
          type: string
        key:
          type: string
        rerun_expired:
          type: boolean
        lease_ms:
          type: integer
          format: int64
        attempts:
          type: integer
          format: int64
        delay_ms:
          type: integer
          format: int64
        at:
          type: string
          format: date-time
        debounce_ms:
          type: integer
          format: int64
        max_delay_ms:
          type: integer
          format: int64
        priority:
          type: integer
          format: int64
        group:
          type: string
        time_limit_ms:
          type: integer
          format: int64
        backoff_ms:
          type: integer
          format: int64
        inline_limit:
          type: integer
          format: int64
        headers:
          type: object
          additionalProperties:
            type: string
        tenant:
          oneOf:
          - type: string
          - type: integer
            format: int64
        tags:
          type: object
          additionalProperties:
            type: string
        if_busy:
          type: string
          enum:
          - wait
          - skip
          - replace
    ClientEvent:
      type: object
      required:
      - kind
      - seq
      properties:
        kind:
          type: string
        seq:
          type: integer
          format: int64
        room_id:
          type: string
    Content:
      type: object
      required:
      - type
      properties:
        type:
          type: string
        text:
          type: string
        data:
          type: string
        steps:
          type: array
          items:
            type: string
    Conversation:
      type: object
      required:
      - group
      - service
      - turns
      - bytes
      - updated_at
      - expires_at
      properties:
        group:
          type: string
        service:
          type: string
        turns:
          type: integer
          format: int64
        bytes:
          type: integer
          format: int64
        updated_at:
          type: string
          format: date-time
        expires_at:
          type: string
          format: date-time
    Conversations:
      type: object
      required:
      - conversations
      properties:
        conversations:
          type: array
          items:
            $ref: "#/components/schemas/Conversation"
        next:
          type: string
    DefaultRights:
      type: object
      required:
      - members_may
      properties:
        members_may:
          type: string
    Empty:
      type: object
    Error:
      type: object
      required:
      - code
      - message
      - data
      properties:
        code:
          type: integer
          format: int64
        message:
          type: string
        data:
          $ref: "#/components/schemas/ErrorData"
    ErrorData:
      type: object
      required:
      - code
      properties:
        code:
          type: string
        ran:
          type: string
          enum:
          - "no"
          - "yes"
          - unknown
        status:
          type: integer
          format: int64
        accepted:
          type: array
          items:
            $ref: "#/components/schemas/Job"
        permanent:
          type: boolean
    FailedAttempt:
      type: object
      required:
      - attempt
      - failed_at
      - code
      - message
      properties:
        attempt:
          type: integer
          format: int64
        failed_at:
          type: string
          format: date-time
        code:
          type: string
        message:
          type: string
    File:
      type: object
      required:
      - id
      - size
      - name
      - type
      - sender
      - sent_at
      properties:
        id:
          type: string
        size:
          type: integer
          format: int64
        name:
          type: string
        type:
          type: string
        sender:
          type: string
        sender_name:
          type: string
        sent_at:
          type: string
          format: date-time
        expires_at:
          type: string
          format: date-time
        kind:
          type: string
          enum:
          - file
          - job
          - unfinished
          - unreadable
    FileNotice:
      type: object
      required:
      - id
      - size
      - name
      - type
      properties:
        id:
          type: string
        size:
          type: integer
          format: int64
        name:
          type: string
        type:
          type: string
    FileReference:
      type: object
      required:
      - id
      - size
      properties:
        id:
          type: string
        size:
          type: integer
          format: int64
    Files:
      type: object
      required:
      - files
      properties:
        files:
          type: array
          items:
            $ref: "#/components/schemas/File"
    Flush:
      type: object
      required:
      - unstored
      properties:
        unstored:
          type: array
          items:
            $ref: "#/components/schemas/UnstoredJob"
    FoundJob:
      type: object
      required:
      - id
      - service
      - state
      - attempts
      - max_attempts
      - submitted_at
      - submitter
      - cursor
      properties:
        id:
          type: string
        service:
          type: string
        key:
          type: string
        state:
          type: string
          enum:
          - waiting
          - running
          - done
          - failed
          - expired
        attempts:
          type: integer
          format: int64
        max_attempts:
          type: integer
          format: int64
        submitted_at:
          type: string
          format: date-time
        submitter:
          type: string
        submitter_name:
          type: string
        worker:
          type: string
        worker_name:
          type: string
        error:
          type: string
        duplicate:
          type: boolean
        phase:
          type: string
          enum:
          - waiting
          - delayed
          - running
          - done
          - failed
          - cancelled
        priority:
          type: integer
          format: int64
        group:
          type: string
        schedule:
          type: string
        due_at:
          type: string
          format: date-time
        retry_until:
          type: string
          format: date-time
          description: "The time of the last attempt at a failing job, if only `retry_for_ms` bounds its attempts."
        ended_at:
          type: string
          format: date-time
        cancelling:
          type: boolean
        progress:
          type: string
        steps:
          type: array
          items:
            type: string
        errors:
          type: array
          items:
            $ref: "#/components/schemas/FailedAttempt"
        parent:
          type: string
        children:
          type: array
          items:
            $ref: "#/components/schemas/ChildInfo"
          description: "Up to 1,000. Of more, the failed ones get a place first, and then the open ones."
        child_counts:
          $ref: "#/components/schemas/ChildCounts"
        signals:
          type: array
          items:
            $ref: "#/components/schemas/SignalInfo"
        waits_for:
          type: string
          enum:
          - signal
          - children
          - space
        awaited_signal:
          type: string
        stuck:
          type: string
          description: Why the last replay has diverged.
        tenant:
          type: string
        tags:
          type: object
          additionalProperties:
            type: string
        tick:
          type: string
          format: date-time
          description: The time for which a schedule has made the job.
        cancelled_by:
          type: string
        cancelled_by_name:
          type: string
        replaced_by:
          type: string
          description: The id of the job that has taken its place.
        undo:
          type: string
          enum:
          - undoing
          - undone
          - failed
          - skipped
        cursor:
          type: string
    FoundJobs:
      type: object
      required:
      - jobs
      properties:
        jobs:
          type: array
          items:
            $ref: "#/components/schemas/FoundJob"
        next:
          type: string
        loss:
          type: string
          description: "Says which jobs the queue has lost early, if the search reaches that far."
    FoundStep:
      type: object
      properties:
        value:
          $ref: "#/components/schemas/Content"
    FoundValue:
      type: object
      properties:
        value:
          $ref: "#/components/schemas/SharedValue"
    Hello:
      type: object
      required:
      - protocol
      - version
      - endpoint
      - limits
      properties:
        protocol:
          type: integer
          format: int64
        version:
          type: string
        endpoint:
          type: string
        limits:
          $ref: "#/components/schemas/Limits"
        queues:
          type: boolean
        waits:
          type: boolean
        ports:
          type: boolean
        files:
          type: boolean
        rights:
          type: boolean
        conversations:
          type: boolean
        flows:
          type: boolean
        flushes:
          type: boolean
        reruns:
          type: boolean
        large_steps:
          type: boolean
    History:
      type: object
      properties:
        max_age_ms:
          type: integer
          format: int64
        max_bytes:
          type: integer
          format: int64
    IncomingCall:
      type: object
      required:
      - stream
      - service
      - caller
      - headers
      - seq
      properties:
        stream:
          type: string
        service:
          type: string
        caller:
          $ref: "#/components/schemas/Instance"
        headers:
          type: object
          additionalProperties:
            type: string
        time_left_ms:
          type: integer
          format: int64
        seq:
          type: integer
          format: int64
    IncomingJob:
      type: object
      required:
      - stream
      - id
      - service
      - attempt
      - submitter
      - type
      - seq
      properties:
        stream:
          type: string
        id:
          type: string
        stored_steps:
          type: integer
          format: int64
          description: The number of its steps so far. Only a queue has it.
        service:
          type: string
        attempt:
          type: integer
          format: int64
        last_attempt:
          type: boolean
          description: Whether a failure of this run would end the job.
        submitter:
          type: string
        submitter_name:
          type: string
        type:
          type: string
        text:
          type: string
        data:
          type: string
        headers:
          type: object
          additionalProperties:
            type: string
        file:
          $ref: "#/components/schemas/FileReference"
        tenant:
          type: string
        tags:
          type: object
          additionalProperties:
            type: string
        tick:
          type: string
          format: date-time
          description: The time for which a schedule has made the job.
        seq:
          type: integer
          format: int64
    Instance:
      type: object
      required:
      - id
      - endpoint
      - mine
      - services
      properties:
        id:
          type: string
        endpoint:
          type: string
        name:
          type: string
        mine:
          type: boolean
        services:
          type: array
          items:
            $ref: "#/components/schemas/Service"
    Instances:
      type: object
      required:
      - instances
      properties:
        instances:
          type: array
          items:
            $ref: "#/components/schemas/Instance"
    Invitation:
      type: object
      required:
      - room_id
      - subject
      - members
      properties:
        room_id:
          type: string
        subject:
          type: string
        author:
          type: string
        members:
          type: array
          items:
            $ref: "#/components/schemas/Member"
    InvitationString:
      type: object
      required:
      - id
      - state
      - uses
      - expires_at
      - joined
      properties:
        id:
          type: string
        state:
          type: string
          enum:
          - open
          - used
          - expired
          - revoked
          - void
        name:
          type: string
        room_id:
          type: string
        uses:
          type: integer
          format: int64
        expires_at:
          type: string
          format: date-time
        joined:
          type: array
          items:
            type: string
        string:
          type: string
    InvitationStrings:
      type: object
      required:
      - strings
      properties:
        strings:
          type: array
          items:
            $ref: "#/components/schemas/InvitationString"
    Invitations:
      type: object
      required:
      - invitations
      properties:
        invitations:
          type: array
          items:
            $ref: "#/components/schemas/Invitation"
    Inviters:
      type: object
      required:
      - from
      properties:
        from:
          type: array
          items:
            type: string
    Job:
      type: object
      required:
      - id
      - service
      - state
      - attempts
      - max_attempts
      - submitted_at
      - submitter
      properties:
        id:
          type: string
        service:
          type: string
        key:
          type: string
        state:
          type: string
          enum:
          - waiting
          - running
          - done
          - failed
          - expired
        attempts:
          type: integer
          format: int64
        max_attempts:
          type: integer
          format: int64
        submitted_at:
          type: string
          format: date-time
        submitter:
          type: string
        submitter_name:
          type: string
        worker:
          type: string
        worker_name:
          type: string
        error:
          type: string
        duplicate:
          type: boolean
        phase:
          type: string
          enum:
          - waiting
          - delayed
          - running
          - done
          - failed
          - cancelled
        priority:
          type: integer
          format: int64
        group:
          type: string
        schedule:
          type: string
        due_at:
          type: string
          format: date-time
        retry_until:
          type: string
          format: date-time
          description: "The time of the last attempt at a failing job, if only `retry_for_ms` bounds its attempts."
        ended_at:
          type: string
          format: date-time
        cancelling:
          type: boolean
        progress:
          type: string
        steps:
          type: array
          items:
            type: string
        errors:
          type: array
          items:
            $ref: "#/components/schemas/FailedAttempt"
        parent:
          type: string
        children:
          type: array
          items:
            $ref: "#/components/schemas/ChildInfo"
          description: "Up to 1,000. Of more, the failed ones get a place first, and then the open ones."
        child_counts:
          $ref: "#/components/schemas/ChildCounts"
        signals:
          type: array
          items:
            $ref: "#/components/schemas/SignalInfo"
        waits_for:
          type: string
          enum:
          - signal
          - children
          - space
        awaited_signal:
          type: string
        stuck:
          type: string
          description: Why the last replay has diverged.
        tenant:
          type: string
        tags:
          type: object
          additionalProperties:
            type: string
        tick:
          type: string
          format: date-time
          description: The time for which a schedule has made the job.
        cancelled_by:
          type: string
        cancelled_by_name:
          type: string
        replaced_by:
          type: string
          description: The id of the job that has taken its place.
        undo:
          type: string
          enum:
          - undoing
          - undone
          - failed
          - skipped
    JobContent:
      type: object
      required:
      - type
      - headers
      - lease_ms
      properties:
        type:
          type: string
        text:
          type: string
        data:
          type: string
        headers:
          type: object
          additionalProperties:
            type: string
        lease_ms:
          type: integer
          format: int64
        time_limit_ms:
          type: integer
          format: int64
        backoff_ms:
          type: integer
          format: int64
        file:
          $ref: "#/components/schemas/FileReference"
    JobRequest:
      type: object
      required:
      - service
      properties:
        service:
          type: string
        type:
          type: string
        text:
          type: string
        data:
          type: string
        key:
          type: string
        rerun_expired:
          type: boolean
        lease_ms:
          type: integer
          format: int64
        attempts:
          type: integer
          format: int64
        delay_ms:
          type: integer
          format: int64
        at:
          type: string
          format: date-time
        debounce_ms:
          type: integer
          format: int64
        max_delay_ms:
          type: integer
          format: int64
        priority:
          type: integer
          format: int64
        group:
          type: string
        time_limit_ms:
          type: integer
          format: int64
        backoff_ms:
          type: integer
          format: int64
        inline_limit:
          type: integer
          format: int64
        headers:
          type: object
          additionalProperties:
            type: string
        tenant:
          oneOf:
          - type: string
          - type: integer
            format: int64
        tags:
          type: object
          additionalProperties:
            type: string
        if_busy:
          type: string
          enum:
          - wait
          - skip
          - replace
    JobResult:
      type: object
      required:
      - type
      - worker
      - attempt
      properties:
        type:
          type: string
        text:
          type: string
        data:
          type: string
        worker:
          type: string
        attempt:
          type: integer
          format: int64
        file:
          $ref: "#/components/schemas/FileReference"
    Jobs:
      type: object
      required:
      - jobs
      properties:
        jobs:
          type: array
          items:
            $ref: "#/components/schemas/Job"
    Join:
      type: object
      required:
      - asleep
      properties:
        asleep:
          type: boolean
        outcomes:
          type: array
          items:
            $ref: "#/components/schemas/ChildOutcome"
        pending:
          type: boolean
        ended_ms:
          type: integer
          format: int64
    JoinRequest:
      type: object
      required:
      - children
      properties:
        children:
          type: array
          items:
            type: string
        timeout_ms:
          type: integer
          format: int64
        offset:
          type: integer
          format: int64
        listed:
          type: integer
          format: int64
        more:
          type: boolean
        pending:
          type: boolean
    Limits:
      type: object
      required:
      - line_bytes
      - requests
      - request_bytes
      - streams
      - window_items
      - window_bytes
      properties:
        line_bytes:
          type: integer
          format: int64
        requests:
          type: integer
          format: int64
        request_bytes:
          type: integer
          format: int64
        waiting_calls:
          type: integer
          format: int64
        waiting_bytes:
          type: integer
          format: int64
        waiting_results:
          type: integer
          format: int64
        streams:
          type: integer
          format: int64
        window_items:
          type: integer
          format: int64
        window_bytes:
          type: integer
          format: int64
    Member:
      type: object
      required:
      - endpoint
      - role
      properties:
        endpoint:
          type: string
        role:
          type: string
          enum:
          - owner
          - member
        name:
          type: string
        revoked:
          type: boolean
        may:
          type: string
    Members:
      type: object
      required:
      - members
      properties:
        members:
          type: array
          items:
            $ref: "#/components/schemas/Member"
        fingerprint:
          type: string
    Message:
      type: object
      required:
      - room_id
      - subject
      - id
      - mine
      - sent_at
      - replay
      - type
      properties:
        room_id:
          type: string
        subject:
          type: string
        id:
          type: string
        sender:
          type: string
        sender_name:
          type: string
        mine:
          type: boolean
        sent_at:
          type: string
          format: date-time
        replay:
          type: boolean
        position:
          type: integer
          format: int64
        index:
          type: integer
          format: int64
        cursor:
          type: string
        after_loss:
          type: boolean
          description: Messages before this one have expired unread or were lost by a damaged disk.
        loss:
          type: string
          description: "Says what was lost. The item is no message, and its other fields mean nothing. It comes only with `loss_items`."
        type:
          type: string
        text:
          type: string
        data:
          type: string
        file:
          $ref: "#/components/schemas/FileNotice"
        seq:
          type: integer
          format: int64
    MetricsAddress:
      type: object
      required:
      - address
      - seq
      properties:
        address:
          type: string
        seq:
          type: integer
          format: int64
    NewChildren:
      type: object
      required:
      - children
      properties:
        children:
          type: array
          items:
            $ref: "#/components/schemas/ChildRequest"
        name:
          type: string
        pending:
          type: boolean
        announce:
          type: boolean
        more:
          type: boolean
    NewJobs:
      type: object
      required:
      - jobs
      properties:
        jobs:
          type: array
          items:
            $ref: "#/components/schemas/JobRequest"
        timeout_ms:
          type: integer
          format: int64
          description: "After this time, it fails as `not-sent` or as `outcome-unknown`. 0 is none."
    NewMember:
      type: object
      required:
      - endpoint
      properties:
        endpoint:
          type: string
        name:
          type: string
        role:
          type: string
          enum:
          - owner
          - member
        may:
          type: string
    NewRoom:
      type: object
      properties:
        subject:
          type: string
        encrypted:
          type: boolean
        history:
          oneOf:
          - type: boolean
          - $ref: "#/components/schemas/History"
        name:
          type: string
        queue:
          type: boolean
        members_may:
          type: string
        flows:
          type: boolean
    NewString:
      type: object
      required:
      - name
      properties:
        name:
          type: string
        room:
          type: string
        uses:
          type: integer
          format: int64
        lifetime_ms:
          type: integer
          format: int64
        admin:
          type: boolean
        urls:
          type: array
          items:
            type: string
        may:
          type: string
        guests:
          type: boolean
    NotedCall:
      type: object
      required:
      - key
      - tool
      - arguments
      - state
      properties:
        key:
          type: string
        tool:
          type: string
        arguments:
          type: string
        state:
          type: string
          enum:
          - begun
          - asking
          - approved
          - failed
          - done
    OutputPart:
      type: object
      required:
      - type
      - attempt
      - restarted
      - gap
      - seq
      properties:
        type:
          type: string
        text:
          type: string
        data:
          type: string
        attempt:
          type: integer
          format: int64
        restarted:
          type: boolean
        gap:
          type: boolean
        seq:
          type: integer
          format: int64
    Page:
      type: object
      required:
      - messages
      - more
      properties:
        messages:
          type: array
          items:
            $ref: "#/components/schemas/Message"
        more:
          type: boolean
    Part:
      type: object
      required:
      - type
      - seq
      properties:
        type:
          type: string
        text:
          type: string
        data:
          type: string
        seq:
          type: integer
          format: int64
        stream:
          type: string
    PastStep:
      type: object
      required:
      - name
      properties:
        name:
          type: string
        value:
          $ref: "#/components/schemas/Content"
        ended_ms:
          type: integer
          format: int64
        text:
          type: string
        choices:
          type: array
          items:
            type: string
        allow:
          type: array
          items:
            type: string
        answer:
          $ref: "#/components/schemas/Answer"
    PresenceEvent:
      type: object
      required:
      - kind
      - instance
      - seq
      properties:
        kind:
          type: string
          enum:
          - came
          - changed
          - went
        instance:
          $ref: "#/components/schemas/Instance"
        seq:
          type: integer
          format: int64
    Progress:
      type: object
      required:
      - text
      properties:
        text:
          type: string
    Question:
      type: object
      required:
      - id
      - job
      - service
      - name
      - text
      - choices
      - allow
      - asked_at
      - may_answer
      properties:
        id:
          type: string
        job:
          type: string
        service:
          type: string
        name:
          type: string
        text:
          type: string
        choices:
          type: array
          items:
            type: string
        allow:
          type: array
          items:
            type: string
        asked_at:
          type: string
          format: date-time
        due_at:
          type: string
          format: date-time
        may_answer:
          type: boolean
    QuestionRequest:
      type: object
      required:
      - text
      properties:
        text:
          type: string
        choices:
          type: array
          items:
            type: string
        allow:
          type: array
          items:
            type: string
        timeout_ms:
          type: integer
          format: int64
        in_turn:
          type: boolean
        pending:
          type: boolean
    QuestionWait:
      type: object
      required:
      - asleep
      properties:
        asleep:
          type: boolean
        answer:
          $ref: "#/components/schemas/Answer"
        pending:
          type: boolean
        ended_ms:
          type: integer
          format: int64
    Questions:
      type: object
      required:
      - questions
      properties:
        questions:
          type: array
          items:
            $ref: "#/components/schemas/Question"
        next:
          type: string
    QueueRetention:
      type: object
      required:
      - archive_fullness
      - key_fullness
      - warnings
      properties:
        archive_fullness:
          type: number
          description: "At 1, the archive drops ended jobs or their values early."
        key_fullness:
          type: number
          description: "At 1, the queue refuses new jobs with keys."
        jobs_lost_until:
          type: string
          format: date-time
        values_lost_until:
          type: string
          format: date-time
        warnings:
          type: array
          items:
            type: string
          description: "What runs short or was lost, each with the command that cures it."
    QueueStats:
      type: object
      required:
      - services
      - fullness
      - retention
      properties:
        services:
          type: array
          items:
            $ref: "#/components/schemas/ServiceStats"
        fullness:
          type: number
        retention:
          $ref: "#/components/schemas/QueueRetention"
        upgrade_advice:
          type: string
          description: "What an old queue lacks, with the command that upgrades it."
    Receipt:
      type: object
      required:
      - stored
      properties:
        stored:
          type: boolean
        position:
          type: integer
          format: int64
    Removal:
      type: object
      required:
      - unconfirmed
      properties:
        unconfirmed:
          type: array
          items:
            type: string
    Reply:
      type: object
      required:
      - type
      - worker
      properties:
        type:
          type: string
        text:
          type: string
        data:
          type: string
        worker:
          $ref: "#/components/schemas/Instance"
    Rights:
      type: object
      required:
      - may
      properties:
        may:
          type: string
    Room:
      type: object
      required:
      - room_id
      - subject
      - role
      - encrypted
      properties:
        room_id:
          type: string
        subject:
          type: string
        role:
          type: string
          enum:
          - owner
          - member
        encrypted:
          type: boolean
        history:
          $ref: "#/components/schemas/History"
        queue:
          type: boolean
        flows:
          type: boolean
    Rooms:
      type: object
      required:
      - rooms
      properties:
        rooms:
          type: array
          items:
            $ref: "#/components/schemas/Room"
    RunEvent:
      type: object
      required:
      - kind
      - use
      - age_ms
      properties:
        kind:
          type: string
          enum:
          - begin
          - end
          - fail
          - cancel
          - keep
          - skip
          - retry
          - probe
          - pace
        use:
          type: string
        age_ms:
          type: integer
          format: int64
        outer:
          type: string
        loose:
          type: boolean
        role:
          type: string
          enum:
          - binds
          - free
        prompt:
          type: boolean
        counts:
          type: string
        error:
          type: string
    RunNote:
      type: object
      required:
      - events
      properties:
        events:
          type: array
          items:
            $ref: "#/components/schemas/RunEvent"
        held:
          type: boolean
          description: "Stops the time limit while a replay holds an outcome back, or lets it go on."
    RunPage:
      type: object
      required:
      - outcomes
      - count
      properties:
        outcomes:
          type: array
          items:
            $ref: "#/components/schemas/PastStep"
        count:
          type: integer
          format: int64
    RunPark:
      type: object
      properties:
        waits:
          type: array
          items:
            type: string
        at_once:
          type: boolean
          description: "Makes the job due at once, for another replay."
        stuck:
          type: string
          description: Why the replay has diverged. The job is then tried again after a pause that grows.
    RunPast:
      type: object
      required:
      - steps
      - events
      - outcomes
      - count
      properties:
        steps:
          type: array
          items:
            type: string
        events:
          type: array
          items:
            $ref: "#/components/schemas/RunEvent"
        undos:
          type: array
          items:
            type: string
          description: "Is there if the job is undoing, and has the stored steps whose undos have yet to run."
        may_diverge:
          type: boolean
          description: A manager has let this run take another path than its past.
        outcomes:
          type: array
          items:
            $ref: "#/components/schemas/PastStep"
        count:
          type: integer
          format: int64
    RunSave:
      type: object
      properties:
        withdraw:
          type: array
          items:
            type: string
    RunWake:
      type: object
      required:
      - ready
      - park
      properties:
        ready:
          type: array
          items:
            type: string
        park:
          type: boolean
    RunWatch:
      type: object
      required:
      - state
      properties:
        waits:
          type: array
          items:
            type: string
        state:
          type: string
          enum:
          - busy
          - idle
          - resuming
    SaidText:
      type: object
      required:
      - number
      - text
      properties:
        number:
          type: integer
          format: int64
        text:
          type: string
    Schedule:
      type: object
      required:
      - name
      - cron
      - zone
      - service
      - next_at
      - submitter
      properties:
        name:
          type: string
        cron:
          type: string
        zone:
          type: string
        service:
          type: string
        next_at:
          type: string
          format: date-time
        tags:
          type: object
          additionalProperties:
            type: string
        submitter:
          type: string
        submitter_name:
          type: string
    Schedules:
      type: object
      required:
      - schedules
      properties:
        schedules:
          type: array
          items:
            $ref: "#/components/schemas/Schedule"
    Service:
      type: object
      required:
      - name
      - description
      - capacity
      - takes_jobs
      properties:
        name:
          type: string
        description:
          type: string
        capacity:
          type: integer
          format: int64
        takes_jobs:
          type: boolean
    ServicePause:
      type: object
      required:
      - member
      - since
      properties:
        member:
          type: string
        member_name:
          type: string
        since:
          type: string
          format: date-time
    ServiceStats:
      type: object
      required:
      - service
      - waiting
      - delayed
      - running
      - failed
      - done_total
      - failed_total
      - cancelled_total
      - stuck
      properties:
        service:
          type: string
        waiting:
          type: integer
          format: int64
        delayed:
          type: integer
          format: int64
        running:
          type: integer
          format: int64
        failed:
          type: integer
          format: int64
        done_total:
          type: integer
          format: int64
        failed_total:
          type: integer
          format: int64
        cancelled_total:
          type: integer
          format: int64
        oldest_waiting_at:
          type: string
          format: date-time
        stuck:
          type: integer
          format: int64
          description: The waiting and delayed jobs whose replays diverge.
        pause:
          $ref: "#/components/schemas/ServicePause"
    SettledStep:
      type: object
      required:
      - name
      properties:
        name:
          type: string
    SharedValue:
      type: object
      required:
      - name
      - version
      - writer
      - type
      properties:
        name:
          type: string
        version:
          type: integer
          format: int64
        writer:
          type: string
        writer_name:
          type: string
        type:
          type: string
        text:
          type: string
        data:
          type: string
    Signal:
      type: object
      required:
      - name
      - sender
      - type
      properties:
        name:
          type: string
        sender:
          type: string
        sender_name:
          type: string
        type:
          type: string
        text:
          type: string
        data:
          type: string
    SignalInfo:
      type: object
      required:
      - name
      - sender
      properties:
        name:
          type: string
        sender:
          type: string
        sender_name:
          type: string
    SignalWait:
      type: object
      required:
      - asleep
      properties:
        asleep:
          type: boolean
        signal:
          $ref: "#/components/schemas/Signal"
        pending:
          type: boolean
        ended_ms:
          type: integer
          format: int64
    Sleep:
      type: object
      required:
      - asleep
      properties:
        asleep:
          type: boolean
        pending:
          type: boolean
        ended_ms:
          type: integer
          format: int64
    Spawn:
      type: object
      required:
      - asleep
      properties:
        asleep:
          type: boolean
        children:
          type: array
          items:
            $ref: "#/components/schemas/Child"
        pending:
          type: boolean
        ended_ms:
          type: integer
          format: int64
    ToolCall:
      type: object
      required:
      - key
      - tool
      - arguments
      - state
      - after
      properties:
        key:
          type: string
        tool:
          type: string
        arguments:
          type: string
        state:
          type: string
          enum:
          - begun
          - asking
          - approved
          - failed
          - done
        after:
          type: integer
          format: int64
          description: "The number of the last text before the call, or 0."
    Turn:
      type: object
      required:
      - job
      - service
      - format
      - state
      - begun_at
      - input
      - said
      - text
      - calls
      properties:
        job:
          type: string
        service:
          type: string
        format:
          type: string
        state:
          type: string
          enum:
          - open
          - finished
          - interrupted
        begun_at:
          type: string
          format: date-time
        input:
          type: string
        said:
          type: array
          items:
            $ref: "#/components/schemas/SaidText"
        text:
          type: string
        calls:
          type: array
          items:
            $ref: "#/components/schemas/ToolCall"
        messages:
          type: string
          description: The text of a JSON array.
    TurnMessages:
      type: object
      properties:
        messages:
          type: string
          description: The text of a JSON array.
    TurnNote:
      type: object
      properties:
        said:
          $ref: "#/components/schemas/SaidText"
        call:
          $ref: "#/components/schemas/NotedCall"
        recall_bytes:
          type: integer
          format: int64
          description: Lowers the recall of the job's later runs.
    TurnRequest:
      type: object
      required:
      - input
      - format
      - keep_ms
      - recall_bytes
      properties:
        input:
          type: string
        format:
          type: string
          description: Names the format of the messages. The history has only turns of that format.
        keep_ms:
          type: integer
          format: int64
        recall_bytes:
          type: integer
          format: int64
        keep_beginning:
          type: boolean
          description: "Lets a full history drop up to half of its bytes at once, so that it begins alike for many turns."
        drop_oldest:
          type: boolean
    Turns:
      type: object
      required:
      - turns
      properties:
        turns:
          type: array
          items:
            $ref: "#/components/schemas/Turn"
        next:
          type: string
    UndoableStep:
      type: object
      required:
      - name
      properties:
        name:
          type: string
    UnstoredJob:
      type: object
      required:
      - id
      - service
      properties:
        id:
          type: string
        service:
          type: string
    ValueChange:
      type: object
      required:
      - name
      - seq
      properties:
        name:
          type: string
        value:
          $ref: "#/components/schemas/SharedValue"
        seq:
          type: integer
          format: int64
    ValueInfo:
      type: object
      required:
      - name
      - version
      - writer
      properties:
        name:
          type: string
        version:
          type: integer
          format: int64
        writer:
          type: string
        writer_name:
          type: string
    ValueVersion:
      type: object
      required:
      - version
      properties:
        version:
          type: integer
          format: int64
    Values:
      type: object
      required:
      - values
      - more
      properties:
        values:
          type: array
          items:
            $ref: "#/components/schemas/ValueInfo"
        more:
          type: boolean
    Problem:
      type: object
      required:
      - type
      - status
      - code
      - detail
      properties:
        type:
          type: string
        status:
          type: integer
          format: int64
        code:
          type: string
        detail:
          type: string
        ran:
          type: string
          enum:
          - "no"
          - "yes"
          - unknown
        accepted:
          type: array
          items:
            $ref: "#/components/schemas/Job"
        permanent:
          type: boolean
  securitySchemes:
    token:
      type: http
      scheme: bearer
      description: The content of the token file.
  requestBodies:
    Content:
      description: |
        At most 16 MiB unless they are a file, passed as they are, with Content-Type as their type. Curl's default,
        application/x-www-form-urlencoded, means text/plain if the bytes are UTF-8.
      content:
        '*/*': {}
