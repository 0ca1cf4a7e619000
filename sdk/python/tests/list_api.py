"""Prints the public API of the package as lines of a name, a tab and one fact. api/python.txt keeps those that the docs show."""

import ast
import dataclasses
import importlib
import inspect
import pkgutil
import typing
from collections.abc import Callable, Iterator

import unibus
from tests import ROOT

Facts = Iterator[tuple[str, str]]

PROTOCOLS = {f"__{name}__" for name in ("aenter", "aexit", "aiter", "anext", "await", "call", "enter", "exit", "iter", "next")}


def function_facts(name: str, function: Callable[..., object]) -> Facts:
    signature = inspect.signature(function)
    is_async = inspect.iscoroutinefunction(function) or hasattr(function, "_is_coroutine")  # the mark before Python 3.12
    yield name, f"{'async, ' if is_async else ''}returns {signature.return_annotation}"
    parameters = [parameter for parameter in signature.parameters.values() if parameter.name != "self"]
    for position, parameter in enumerate(parameters, 1):
        stars = {"VAR_POSITIONAL": "*", "VAR_KEYWORD": "**"}.get(parameter.kind.name, "")
        place = {"POSITIONAL_OR_KEYWORD": f" at {position}", "POSITIONAL_ONLY": f" only at {position}"}.get(parameter.kind.name, "")
        yield name, f"takes {stars}{parameter.name}{place}: {parameter.annotation}"
        if parameter.default is not parameter.empty:
            yield name, f"default {parameter.name} = {parameter.default!r}"
        elif not stars:
            yield name, f"must pass {parameter.name}"


def attributes(owner: type) -> Iterator[str]:
    """Yields the public attributes that the methods of a class assign, which only its source shows."""
    for node in ast.walk(ast.parse(inspect.getsource(owner))):
        match node:
            case ast.AnnAssign(target=ast.Name(name), value=ast.Constant()) if issubclass(owner, Exception):
                yield f"{name}: {ast.unparse(node.annotation)}"
            case ast.AnnAssign(target=ast.Attribute(value=ast.Name("self"), attr=name)) if not name.startswith("_"):
                yield f"{name}: {ast.unparse(node.annotation)}"
            case ast.Assign(targets=[ast.Attribute(value=ast.Name("self"), attr=name)]) if not name.startswith("_"):
                yield name


def class_facts(name: str, owner: type) -> Facts:
    yield name, "is a class"
    for parent in owner.__mro__[:-1]:
        if parent is not owner and not parent.__name__.startswith("_"):
            yield name, f"extends {parent.__name__}"
        if parent.__module__.startswith("unibus."):
            yield from ((name, f"has {attribute}") for attribute in attributes(parent))
    if dataclasses.is_dataclass(owner):
        yield from ((name, f"has {field.name}: {field.type}") for field in dataclasses.fields(owner))
    if typing.is_typeddict(owner):
        yield from ((name, f"has {key}: {kind.__forward_arg__}") for key, kind in owner.__annotations__.items())
    for key, member in inspect.getmembers(owner):
        if key.startswith("_") and key not in PROTOCOLS and key != "__init__":
            continue
        if isinstance(member, property) and member.fget:
            yield name, f"has {key}: {inspect.signature(member.fget).return_annotation}"
        elif inspect.isfunction(member) or inspect.ismethod(member):
            yield from function_facts(f"{name}.{key}", member)


def definition(package: str, alias: str) -> str:
    """Returns the source of an alias, since its repr differs between versions of Python."""
    for path in *sorted(ROOT.glob(f"src/{package.replace('.', '/')}/*.py")), *sorted(ROOT.glob("src/unibus/*.py")):
        for node in ast.parse(path.read_bytes()).body:
            if isinstance(node, ast.Assign) and ast.unparse(node.targets[0]) == alias:
                return ast.unparse(node.value)
    raise LookupError(f"no module assigns {alias}")


def package_facts() -> Facts:
    below = [f"unibus.{module.name}" for module in pkgutil.iter_modules(unibus.__path__) if not module.name.startswith("_")]
    for module in map(importlib.import_module, ["unibus", *below]):
        for key in module.__all__:
            name, value = f"{module.__name__}.{key}", getattr(module, key)
            if inspect.isfunction(value):
                yield from function_facts(name, value)
            elif inspect.isclass(value) and value.__module__.startswith("unibus."):
                yield from class_facts(name, value)
            elif not inspect.ismodule(value):
                yield name, f"is {definition(module.__name__, key)}"


def integration_facts() -> Facts:
    """Yields the names of the modules that cannot be imported without their frameworks."""
    for path in sorted(ROOT.glob("src/unibus/agents/[a-z]*/__init__.py")):
        for node in ast.parse(path.read_bytes()).body:
            name = f"unibus.agents.{path.parent.name}.{getattr(node, 'name', '')}"
            if isinstance(node, ast.ClassDef) and not node.name.startswith("_"):
                yield name, "is a class"
            elif isinstance(node, ast.FunctionDef) and not node.name.startswith("_"):
                yield name, "is a function"
                yield from ((name, f"takes {ast.unparse(each)}") for each in (*node.args.args, *node.args.kwonlyargs))


if __name__ == "__main__":
    for fact in (*package_facts(), *integration_facts()):
        print(*fact, sep="\t")
