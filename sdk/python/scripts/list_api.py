"""Prints the public API of the package tidemark on PYTHONPATH, one fact on each line, for sdk/compare-api."""

import inspect
import re
import typing
from collections.abc import Callable, Iterator

import tidemark


def alternatives(hint: object) -> list[str]:
    """Splits a union, so that a parameter may accept more than it did."""
    if isinstance(hint, typing.Union):
        return [text for each in typing.get_args(hint) for text in alternatives(each)]
    return [inspect.formatannotation(hint)]


def function_lines(name: str, function: Callable[..., object]) -> Iterator[str]:
    signature = inspect.signature(function, eval_str=True)
    waits = "async " if inspect.iscoroutinefunction(function) else ""
    yield f"{waits}{name} returns {inspect.formatannotation(signature.return_annotation)}"
    required = []
    for position, parameter in enumerate(signature.parameters.values()):
        hints = {parameter.name: parameter.annotation}
        if typing.get_origin(parameter.annotation) is typing.Unpack:
            hints = typing.get_type_hints(typing.get_args(parameter.annotation)[0])
        elif parameter.default is parameter.empty:
            required.append(parameter.name)
        else:
            yield f"{name} has the default {parameter.name}={parameter.default!r}"
        if parameter.kind is parameter.POSITIONAL_OR_KEYWORD:
            yield f"{name} has {parameter.name} at position {position}"
        for key, hint in hints.items():
            yield from (f"{name} takes {key}: {text}" for text in alternatives(hint))
    yield f"{name} requires {required}"


def class_lines(name: str, kind: type) -> Iterator[str]:
    yield from (f"{name} is a {base.__name__}" for base in kind.__mro__[1:])
    yield f"{name} has the tuple {getattr(kind, '_fields', ())}"
    yield f"{name} requires the keys {sorted(getattr(kind, '__required_keys__', ()))}"
    for field, hint in typing.get_type_hints(kind).items():
        yield f"{name}.{field}: {inspect.formatannotation(hint)}"
    for member, value in inspect.getmembers(kind):
        if inspect.isfunction(value) and (member.endswith("__") or not member.startswith("_")):
            yield from function_lines(f"{name}.{member}", value)
        elif not member.startswith("_"):
            yield f"{name}.{member} = {value!r}" if isinstance(value, str) else f"{name}.{member}"


def lines() -> Iterator[str]:
    for name in tidemark.__all__:
        value = getattr(tidemark, name)
        if inspect.ismodule(value):
            yield from (f"{name}.{member}" for member in vars(value) if not member.startswith("_"))
        elif inspect.isclass(value):
            yield from class_lines(name, value)
        elif inspect.isfunction(value):
            yield from function_lines(name, value)
        else:
            yield from (f"{name} may be {text}" for text in alternatives(value))


# One type has several spellings: a TypeVar prints with a tilde, and None is the default of a generator's second type.
print(re.sub(r"(AsyncGenerator\[.*), None]", r"\1]", "\n".join(lines()).replace("~", "")))
