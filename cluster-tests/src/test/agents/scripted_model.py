"""A server for OpenAI's streamed chat completions, each of which a test dictates."""

import json
import socket
import uuid
from http.client import parse_headers


class Completion:
    """A request that waits for its reply."""

    def __init__(self, connection: socket.socket) -> None:
        self._connection = connection
        self._id = uuid.uuid4().hex  # a repeated request gets new ids for its tool calls, as from a real model
        self._begun = False
        with connection.makefile("rb") as request:
            request.readline()
            self.messages = json.loads(request.read(int(parse_headers(request)["Content-Length"])))["messages"]

    def contents(self, role: str) -> list[str]:
        return [message.get("content") or "" for message in self.messages if message["role"] == role]

    def say(self, *tokens: str) -> "Completion":
        for token in tokens:
            self._send({"content": token})
        return self

    def finish(self, *calls: tuple[str, dict[str, int]]) -> None:
        for index, (name, arguments) in enumerate(calls):
            function = {"name": name, "arguments": json.dumps(arguments)}
            self._send({"tool_calls": [{"index": index, "id": f"call_{self._id}{index}", "type": "function", "function": function}]})
        self._send({}, "tool_calls" if calls else "stop")
        self._write("data: [DONE]\n\n")
        self._write("")
        self.close()

    def close(self) -> None:
        self._connection.close()

    def _send(self, delta: dict[str, object], finish_reason: str | None = None) -> None:
        if not self._begun:
            self._begun = True
            self._connection.sendall(
                b"HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\nTransfer-Encoding: chunked\r\nConnection: close\r\n\r\n"
            )
            self._send({"role": "assistant"})
        choice = {"index": 0, "delta": delta, "finish_reason": finish_reason}
        chunk = {"id": self._id, "object": "chat.completion.chunk", "created": 1, "model": "scripted", "choices": [choice]}
        self._write(f"data: {json.dumps(chunk)}\n\n")

    def _write(self, text: str) -> None:
        self._connection.sendall(f"{len(text):x}\r\n{text}\r\n".encode())


class ScriptedModel:
    def __init__(self, server: socket.socket) -> None:
        server.settimeout(0.1)
        self._server = server
        self.url = f"http://127.0.0.1:{server.getsockname()[1]}/v1"

    def poll(self) -> Completion | None:
        """Returns the next request if one comes soon."""
        try:
            connection, _ = self._server.accept()
        except TimeoutError:
            return None
        if connection.recv(1, socket.MSG_PEEK):
            return Completion(connection)
        connection.close()  # Node.js opens spare connections
        return None
