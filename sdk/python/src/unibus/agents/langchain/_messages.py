"""Makes LangChain's messages of a turn, and those that its conversation remembers."""

from __future__ import annotations

import base64
import json
from typing import Any

from langchain_core.messages import BaseMessage, HumanMessage, ToolMessage, messages_to_dict
from pydantic_core import to_jsonable_python

from .._attachments import FORGOTTEN_FILE, SMALL_BYTES, file_type, shortened_result, text_of, too_large
from .._turn import Turn

_FILE_BLOCKS = {"image", "image_url", "input_image", "file", "input_file", "document", "audio", "input_audio", "video", "media"}


def user_message(turn: Turn) -> HumanMessage:
    type, note = file_type(turn.job), text_of(turn.job)
    if type is None or not turn.prompt.endswith(note):  # the reply may have put a text of its own there
        return HumanMessage(turn.prompt)
    kind = {"type": "file", "filename": "message.pdf"} if type == "application/pdf" else {"type": type.partition("/")[0]}
    before = [{"type": "text", "text": text}] if (text := turn.prompt.removesuffix(note)) else []
    return HumanMessage([*before, {**kind, "base64": base64.b64encode(turn.job.data).decode(), "mime_type": type}])


def has_files(message: BaseMessage) -> bool:
    return isinstance(message, HumanMessage | ToolMessage) and any(map(_is_file, _blocks(message)))


def without_files(message: BaseMessage, note: str) -> BaseMessage:
    if not has_files(message):
        return message
    return message.model_copy(update={"content": [{"type": "text", "text": note} if _is_file(each) else each for each in message.content]})


def remembered(messages: list[BaseMessage], most_bytes: int) -> list[object]:
    """Leaves out the files and results that would crowd out the rest of the history."""
    messages = [
        each.model_copy(update={"artifact": as_json(each.artifact)}) if isinstance(each, ToolMessage) else each for each in messages
    ]
    sizes = [_size(each) for each in messages]
    candidates = [size if isinstance(each, ToolMessage) or has_files(each) else 0 for each, size in zip(messages, sizes, strict=True)]
    large = too_large(candidates, sum(sizes), most_bytes)
    return list(messages_to_dict([_shortened(each) if index in large else each for index, each in enumerate(messages)]))


def as_json(value: object) -> Any:
    return to_jsonable_python(value, by_alias=True, round_trip=True, bytes_mode="base64", fallback=str)


def _blocks(message: BaseMessage) -> list[object]:
    return message.content if isinstance(message.content, list) else []


def _is_file(block: object) -> bool:
    return isinstance(block, dict) and block.get("type") in _FILE_BLOCKS


def _size(message: BaseMessage) -> int:
    return len(json.dumps(messages_to_dict([message]), ensure_ascii=False, default=str).encode(errors="replace"))


def _shortened(message: BaseMessage) -> BaseMessage:
    if not isinstance(message, ToolMessage):
        return without_files(message, FORGOTTEN_FILE)
    lighter = message.model_copy(update={"artifact": None})
    if _size(lighter) <= SMALL_BYTES:
        return lighter
    return lighter.model_copy(update={"content": shortened_result(without_files(lighter, FORGOTTEN_FILE).text)})
