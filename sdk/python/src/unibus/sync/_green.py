"""An event loop for a thread that gevent has made a greenlet."""

from __future__ import annotations

import asyncio
import os
import selectors
import sys
import threading


def new_loop() -> asyncio.AbstractEventLoop:
    """Returns a loop for a new thread of `threading`, as that module is now."""
    if _is_patched("gevent.monkey", "is_module_patched", "threading"):
        return _GreenLoop(_fork_aware_selector())
    if _is_patched("gevent.monkey", "is_module_patched", "subprocess"):
        raise RuntimeError("under gevent, unibus.sync needs patched threads: call gevent.monkey.patch_all() without thread=False")
    if _is_patched("eventlet.patcher", "is_monkey_patched", "thread"):
        raise RuntimeError("unibus.sync does not work under eventlet: use gevent or threads")
    return asyncio.new_event_loop()


def _is_patched(patcher: str, query: str, module: str) -> bool:
    return patcher in sys.modules and bool(getattr(sys.modules[patcher], query)(module))


class _GreenLoop(asyncio.SelectorEventLoop):
    """Is the running loop only in its own greenlet. Otherwise all code of the thread would count as asynchronous, which Django refuses."""

    def run_forever(self) -> None:
        greenlet = sys.modules["greenlet"]
        own = greenlet.getcurrent()
        outside = asyncio._get_running_loop()

        def on_switch(event: str, greenlets: tuple[object, object]) -> None:
            nonlocal outside
            origin, target = greenlets
            if origin is own:
                asyncio._set_running_loop(outside)
            if earlier:
                earlier(event, greenlets)
            if target is own:
                outside = asyncio._get_running_loop()
                asyncio._set_running_loop(self)

        earlier = greenlet.settrace(on_switch)
        asyncio._set_running_loop(None)
        super().run_forever()


def _fork_aware_selector() -> selectors.BaseSelector:
    """Stops its loop in a forked child. Unlike a thread, a greenlet lives on there, and would read the answers of the parent's gateway."""
    pid = os.getpid()

    class Selector(selectors.DefaultSelector):  # which is gevent's only after the patch
        def select(self, timeout: float | None = None) -> list[tuple[selectors.SelectorKey, int]]:
            ready = super().select(timeout)
            if os.getpid() != pid:
                self.close()
                threading.Event().wait()
            return ready

    return Selector()
