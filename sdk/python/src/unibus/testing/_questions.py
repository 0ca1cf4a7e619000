"""The questions of a fake job."""

from __future__ import annotations

import re
import unicodedata
from collections import Counter, defaultdict, deque
from collections.abc import Callable, Iterable

from .. import _wire
from .._data import JobAnswer
from .._errors import PermanentError, UnibusError
from .._flows import AskedQuestion
from .._operations import Ended
from ._clock import FakeClock
from ._contents import ENDPOINT

_MAX_CHANGES = 3
_TOOL_CALL = re.compile(r" [0-9a-f]{12} \d+( question \d+)?\Z")  # follows the name of a tool in that of its approval


class FakeQuestions:
    """Gives each new or changed question the next answer that the test has prepared for its name."""

    def __init__(self, clock: FakeClock, count_as_step: Callable[[str], None], count_actions: Callable[[], int]) -> None:
        self.asked: list[AskedQuestion] = []
        self.prepared: defaultdict[str, deque[JobAnswer]] = defaultdict(deque)
        self._current: dict[str, AskedQuestion] = {}
        self._clock = clock
        self._count_as_step = count_as_step
        self._changes: Counter[str] = Counter()
        self._outcomes: dict[str, JobAnswer | None] = {}
        self._count_actions = count_actions
        self._actions_at_outcome: dict[str, int] = {}
        self._acted_on: dict[str, str] = {}

    def ask(self, use: str, question: AskedQuestion) -> Ended[JobAnswer | None] | None:
        _check(question)
        last = self._current.get(use)
        has_timed_out = use in self._outcomes and self._outcomes[use] is None
        if last is None or not (has_timed_out or _terms(last) == _terms(question)):
            self._store(use, question)
            self._clock.waits.pop(use, None)
        advice = f"the answer to {_TOOL_CALL.sub('', question.name)!r}: call FakeJob.answer"
        ended = self._clock.poll(use, _wire.millis(question.timeout), lambda: next(iter(self._answers_to(question.name)), None), advice)
        if not ended:
            return None
        if use not in self._outcomes:
            wait = self._clock.waits[use]
            wait.ended = 0  # it stays open unless the answer fits
            given = self._take(question.name)
            if given is None and question.timeout is None:
                return None
            self._outcomes[use], wait.ended = given and heard(given, question), ended
            del self._changes[use]
            self._actions_at_outcome[use] = self._count_actions()
        answer = self._outcomes[use]
        self._require_no_reversal(use, question, [answer.text] if answer else [])
        return Ended(answer, ended)

    def open(self) -> list[AskedQuestion]:
        """Returns the questions for which the test has no answer yet."""
        return [each for use, each in self._current.items() if use not in self._outcomes and not self._answers_to(each.name)]

    def find(self, use: str) -> AskedQuestion | None:
        return self._current.get(use)

    def _require_no_reversal(self, use: str, question: AskedQuestion, possible: Iterable[str]) -> None:
        earlier = self._acted_on.get(use)
        if earlier and _match(earlier, question) not in possible:
            reason = f"the question {question.name!r} has changed, and the job has already acted on the answer {earlier!r}"
            raise PermanentError("question-changed", f"{reason}: make its text in a step")

    def _answers_to(self, name: str) -> deque[JobAnswer]:
        return self.prepared[name] or self.prepared[_TOOL_CALL.sub("", name)]

    def _take(self, name: str) -> JobAnswer | None:
        return answers.popleft() if (answers := self._answers_to(name)) else None

    def _store(self, use: str, question: AskedQuestion) -> None:
        if (answer := self._outcomes.get(use)) and self._count_actions() > self._actions_at_outcome[use]:
            self._acted_on.setdefault(use, answer.text)
        if question.choices:
            self._require_no_reversal(use, question, question.choices)
        if self._current.pop(use, None):
            if self._outcomes.pop(use, None) is None:
                self._take(question.name)  # it has answered the old question
            self._changes[use] += 1
            if self._changes[use] == _MAX_CHANGES:
                del self._changes[use]
                raise PermanentError(
                    "question-changed", f"the question {question.name!r} has changed three times in a row: make its text in a step"
                )
        self._count_as_step(use)
        self._count_as_step(f"{use} ↻question {len(self.asked)}")
        self._current[use] = question
        self.asked.append(question)


def _terms(question: AskedQuestion) -> object:
    return question.text, set(question.choices), set(question.allow)


def _folded(text: str) -> str:
    return unicodedata.normalize("NFC", text.strip().lower())


def _match(text: str, question: AskedQuestion) -> str:
    return next((each for each in question.choices or [text] if _folded(each) == _folded(text)), "")


def _check(question: AskedQuestion) -> None:
    def fits(text: str, most: int = 200) -> bool:
        return bool(text.strip()) and len(text.encode()) <= most

    choices = question.choices
    rules = {
        "a text of 1 byte to 16 KiB": fits(question.text, 16 << 10),
        "a name, choices and members of 1 to 200 bytes": all(map(fits, (question.name, *choices, *question.allow))),
        "at most 20 choices and 100 members": len(choices) <= 20 and len(question.allow) <= 100,
        "different choices of one line each": len({_folded(each) for each in choices if "\n" not in each.strip()}) == len(choices),
    }
    for rule, holds in rules.items():
        if not holds:
            raise PermanentError("invalid-question", f"the question {question.name!r} cannot be asked: give it {rule}")


def heard(given: JobAnswer, question: AskedQuestion) -> JobAnswer:
    """Returns an answer as the first member whom the question allows would give it."""
    text = _match(given.text, question)
    if not text or (given.comment and not question.choices):
        wanted = f"one of {list(question.choices)}" if question.choices else "a text and no comment"
        raise UnibusError("invalid-answer", f"the question {question.name!r} does not take {given.text!r}: answer with {wanted}")
    member = next(iter(question.allow), "")
    sender, name = (member, None) if len(member) == len(ENDPOINT) else (given.sender, member or given.sender_name)
    return JobAnswer(text=text, comment=given.comment, sender=sender, sender_name=name)
