"""Streams the summary of a job of documents.py to a browser. It has no login, so it listens only on this machine."""

import contextlib
import json
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import unibus.sync

PAGE = b"""<!doctype html><meta charset="utf-8"><title>Summary</title><p id="summary"></p><script>
const events = new EventSource(location.pathname + '/events');
events.onopen = () => summary.replaceChildren();
events.onmessage = ({ data }) => {
  const part = JSON.parse(data);
  if (part === null) return events.close();
  if (part.restarted) summary.replaceChildren();
  summary.append(part.gap ? ' [...] ' : '', part.text);
};
</script>"""


class SummaryPage(BaseHTTPRequestHandler):
    queue: unibus.sync.Room

    def do_GET(self) -> None:
        id, _, events = self.path[1:].partition("/")
        try:
            job = self.queue.job(id)
        except unibus.UnibusError as error:
            self.send_error(404, explain=error.message)
            return
        self.send_response(200)
        self.send_header("Content-Type", "text/event-stream" if events else "text/html")
        self.end_headers()
        if not events:
            self.wfile.write(PAGE)
            return
        with contextlib.suppress(ConnectionError), job.output() as parts:
            while True:
                try:
                    part = parts.next(timeout=5)
                except TimeoutError:
                    self.wfile.write(b":\n\n")  # only a write shows that the viewer has gone
                except StopIteration:
                    break
                else:
                    self.send_event({"text": part.text, "restarted": part.restarted, "gap": part.gap})
            self.send_event(None)

    def send_event(self, value: object) -> None:
        self.wfile.write(f"data: {json.dumps(value)}\n\n".encode())


def main(room: str = "team.jobs", port: str = "8000") -> None:
    with unibus.sync.connect() as bus, ThreadingHTTPServer(("127.0.0.1", int(port)), SummaryPage) as server:
        SummaryPage.queue = bus.room(room)
        print(f"http://127.0.0.1:{server.server_port}", flush=True)
        server.serve_forever()


if __name__ == "__main__":
    main(*sys.argv[1:])
