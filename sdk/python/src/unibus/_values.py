"""Lets pickle load what 0.5 and older wrote, which names this module for the data classes."""

from . import _data


def __getattr__(name: str) -> object:
    return getattr(_data, name)
