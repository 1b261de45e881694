"""Checks arguments against their annotations. Python does not, and `fan_out="false"` would count as true."""

import functools
import inspect
import numbers
import types
import typing
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from typing import Any

from google.protobuf.message import Message
from google.protobuf.unknown_fields import UnknownFieldSet

from . import errors
from ._failure import invalid

Test = Callable[[Any], bool]


class WrongTypeError(errors.InvalidArgumentError, TypeError):
    """An argument is unknown, or has the wrong type. Programs catch it as either of its bases."""


def wrong_type(field: str, rule: str) -> WrongTypeError:
    return WrongTypeError(f"{field} {rule}", {"field": field, "rule": rule})


def _is_buffer(value: Any) -> bool:
    try:
        memoryview(value)
    except TypeError:
        return False
    return True


# A bool is an int to Python, but no SeqId or timeout.
_SCALARS: dict[object, Test] = {
    int: lambda value: isinstance(value, numbers.Integral) and not isinstance(value, bool),
    float: lambda value: isinstance(value, numbers.Real) and not isinstance(value, bool),
    bytes: _is_buffer,
}


def _test_of(hint: Any) -> Test:
    """Returns the function that tells whether a value has the type."""
    origin = typing.get_origin(hint)
    arguments = typing.get_args(hint)
    if origin is typing.Literal:
        return lambda value: isinstance(value, str) and value in arguments
    if origin not in (typing.Union, types.UnionType, Mapping, Iterable, tuple):
        kind = origin or hint
        return _SCALARS.get(kind) or (lambda value: isinstance(value, kind))
    tests = [_test_of(argument) for argument in arguments]
    if origin is Mapping:
        return lambda value: isinstance(value, Mapping) and all(tests[0](k) and tests[1](v) for k, v in value.items())
    if origin is Iterable:
        return lambda value: _is_iterable_of(tests[0], value)
    if origin is tuple:
        return lambda value: _is_tuple_of(tests, value)
    return functools.reduce(lambda first, second: lambda value: first(value) or second(value), tests)


def _is_iterable_of(test: Test, value: object) -> bool:
    # A single string would count as one name for each of its characters.
    if isinstance(value, str | bytes) or not isinstance(value, Iterable):
        return False
    # To look at the items of an iterator would use them up. They are checked when they are encoded.
    return not isinstance(value, Collection) or all(map(test, value))


def _is_tuple_of(tests: list[Test], value: object) -> bool:
    if not isinstance(value, tuple | list) or len(value) != len(tests):
        return False
    return all(test(item) for test, item in zip(tests, value, strict=True))


class _Signature:
    """The types of the parameters of one function, with those that `**options: Unpack[…]` stands for."""

    def __init__(self, function: Callable[..., Any]) -> None:
        hints = typing.get_type_hints(function)
        parameters = inspect.signature(function).parameters.values()
        self._function = function.__qualname__
        self._positional = [p.name for p in parameters if p.kind is p.POSITIONAL_OR_KEYWORD]
        self._required = {p.name for p in parameters if p.default is p.empty}
        self._hints: dict[str, Any] = {}
        for parameter in parameters:
            hint = hints.get(parameter.name, object)
            if parameter.kind is parameter.VAR_KEYWORD:
                self._hints |= typing.get_type_hints(typing.get_args(hint)[0])
            else:
                self._hints[parameter.name] = hint
        self._tests = {name: _test_of(hint) for name, hint in self._hints.items()}

    def check(self, args: tuple[object, ...], kwargs: dict[str, object]) -> None:
        for name, value in (*zip(self._positional, args, strict=False), *kwargs.items()):
            test = self._tests.get(name)
            if test is None:
                raise wrong_type(name, f"is an unexpected keyword argument of {self._function}")
            # None leaves an optional argument out. The error does not quote the value, which may be a secret.
            if not test(value) and (value is not None or name in self._required):
                wanted = inspect.formatannotation(self._hints[name]).replace("collections.abc.", "")
                raise wrong_type(name, f"must be {wanted}, not this {type(value).__name__}")


def checked[F: Callable[..., Any]](function: F) -> F:
    """Makes the function raise WrongTypeError for an argument that its annotations do not allow."""
    signature = _Signature(function)

    def call(*args: object, **kwargs: object) -> Any:
        signature.check(args, kwargs)
        return function(*args, **kwargs)

    # Mocks and frameworks ask whether a method is a coroutine function.
    async def call_async(*args: object, **kwargs: object) -> Any:
        return await call(*args, **kwargs)

    return typing.cast(F, functools.wraps(function)(call_async if inspect.iscoroutinefunction(function) else call))


def check_fields(prefix: str, instance: object) -> None:
    """Checks the fields of a dataclass against their annotations."""
    for name, hint in typing.get_type_hints(type(instance)).items():
        if not _test_of(hint)(value := getattr(instance, name)):
            raise wrong_type(prefix + name, f"must not be this {type(value).__name__}")


def check_message(message: Message, prefix: str = "") -> None:
    """Refuses fields and values of enums that the protocol does not have, as after parsing other bytes."""
    if len(unknown := UnknownFieldSet(message)) > 0:
        raise invalid(f"{prefix}field {unknown[0].field_number}", f"is not a field of {message.DESCRIPTOR.name}")
    for field, value in message.ListFields():
        if isinstance(value, Mapping) or not (field.message_type or field.enum_type):
            continue  # maps hold only strings
        # No attribute of a field says this in all versions of protobuf.
        repeated = isinstance(value, Sequence)
        for at, item in enumerate(value if repeated else [value]):
            name = f"{prefix}{field.name}[{at}]" if repeated else prefix + field.name
            if field.enum_type is None:
                check_message(item, f"{name}.")
            elif item not in field.enum_type.values_by_number:
                raise invalid(name, f"must be a value of {field.enum_type.name}, not {item}")


def unsigned(name: str, value: int, bits: int = 64) -> int:
    """Returns a value that fits its field. Protobuf's own error would not name the argument."""
    if not 0 <= value < 1 << bits:
        raise invalid(name, f"must be from 0 to {(1 << bits) - 1}, not {value}")
    return value


def positive(name: str, value: float) -> float:
    if not 0 < value < float("inf"):
        raise invalid(name, f"must be positive and finite, not {value}")
    return value
