-- Has wrk send one kind of request, and print the result as one line of numbers at the end.
-- Arguments: method, caller, body.

function init(args)
    wrk.method = args[1]
    wrk.headers["Unibus-Endpoint"] = args[2]
    wrk.body = args[3] or ""
    if wrk.body ~= "" then
        wrk.headers["Content-Type"] = "application/json"
    end
end

function done(summary, latency, requests)
    local errors = summary.errors
    local failed = errors.connect + errors.read + errors.write + errors.timeout + errors.status
    io.write(string.format("\n%d %d %d\n", summary.requests, failed, summary.duration))
end
