"""Evaluates the initializers in C++ headers, with libclang, so that equal values have equal text.

Clang computes numbers. This file computes durations, follows constants and trivial inline functions, and names the
fields of aggregates. So `5min`, `std::chrono::seconds(300)` and a constant of that value are all `300s`. Any other
expression keeps its structure, with its operands evaluated.
"""

from __future__ import annotations

import ctypes
import dataclasses
import functools
import re
from decimal import Decimal
from fractions import Fraction
from typing import Any

from clang import cindex
from clang.cindex import Cursor, CursorKind as Kind, Type, TypeKind

EMPTY = "{}"
STRINGS = ("std::basic_string<", "std::basic_string_view<")
NUMBERS = range(TypeKind.BOOL.value, TypeKind.LONGDOUBLE.value + 1)
INTEGER, REAL = 1, 2  # CXEvalResultKind


@dataclasses.dataclass(frozen=True)
class Time:
    seconds: Fraction

    def __str__(self) -> str:
        return f"{Decimal(self.seconds.numerator) / self.seconds.denominator:f}s"


Value = int | float | Time | str


@functools.cache
def native(name: str, result: Any, argument: Any = ctypes.c_void_p) -> Any:
    """Returns a function of libclang that its Python bindings lack."""
    function = getattr(cindex.conf.lib, f"clang_{name}")
    function.restype, function.argtypes = result, [argument]
    if result is Cursor:
        function.errcheck = Cursor.from_cursor_result
    return function


def plain_name(type_: Type) -> str:
    return type_.spelling.removeprefix("const ").removesuffix(" &")


def tick_of(type_: Type) -> Fraction | None:
    """Returns the seconds that a duration type counts in, and None for any other type."""
    found = re.fullmatch(r"std::chrono::duration<[\w ]+(?:, std::ratio<(\d+)(?:, (\d+))?>)?>", plain_name(type_))
    return found and Fraction(int(found[1] or 1), int(found[2] or 1))


def number_as(type_: Type, number: float) -> Value:
    if type_.kind == TypeKind.BOOL:
        return "true" if number else "false"
    if type_.kind != TypeKind.ENUM:
        return number
    return next((one.spelling for one in type_.get_declaration().get_children()
                 if one.kind == Kind.ENUM_CONSTANT_DECL and one.enum_value == number), number)


def is_number(type_: Type) -> bool:
    return type_.kind == TypeKind.ENUM or type_.kind.value in NUMBERS


def zero_of(type_: Type) -> Value:
    if is_number(type_):
        return number_as(type_, 0)
    return Time(Fraction()) if tick_of(type_) else '""' if plain_name(type_).startswith(STRINGS) else EMPTY


def computed_by_clang(expression: Cursor) -> float | None:
    result = native("Cursor_Evaluate", ctypes.c_void_p, Cursor)(expression)
    if not result:
        return None
    kind, number = native("EvalResult_getKind", ctypes.c_int)(result), None
    if kind == REAL:
        number = native("EvalResult_getAsDouble", ctypes.c_double)(result)
        number = int(number) if number.is_integer() else number
    elif kind == INTEGER and native("EvalResult_isUnsignedInt", ctypes.c_uint)(result):
        number = native("EvalResult_getAsUnsigned", ctypes.c_ulonglong)(result)
    elif kind == INTEGER:
        number = native("EvalResult_getAsLongLong", ctypes.c_longlong)(result)
    native("EvalResult_dispose", None)(result)
    return number


def operands(cursor: Cursor) -> list[Cursor]:
    return [one for one in cursor.get_children() if one.kind.is_expression()]


def initializer(declaration: Cursor) -> Cursor | None:
    """Returns the expression that initializes a variable or field, or the default of a parameter."""
    if declaration.kind != Kind.FIELD_DECL:
        return native("Cursor_getVarDeclInitializer", Cursor, Cursor)(declaration)
    # The others are parts of the type, such as the length of an array.
    return next((one for one in operands(declaration) if one.extent.end.offset == declaration.extent.end.offset), None)


def value_of(declaration: Cursor) -> Value:
    """Returns the value of a constant, or the default of a field or parameter. Without an initializer, it is zero."""
    expression = initializer(declaration)
    return zero_of(declaration.type.get_canonical()) if expression is None else evaluate(expression)


def listed(values: list[Value]) -> str:
    return ", ".join(map(str, values))


def constructed(type_: Type, arguments: list[Cursor]) -> Value:
    values = [evaluate(one) for one in arguments]
    if not values:
        return zero_of(type_)
    if len(values) == 1:
        if (tick := tick_of(type_)) and isinstance(values[0], int | float):
            return Time(Fraction(str(values[0])) * tick)
        given = plain_name(arguments[0].type.get_canonical())
        if tick or type_.kind != TypeKind.RECORD and "[" not in type_.spelling or plain_name(type_).startswith(STRINGS) \
                or given in (plain_name(type_), "std::nullptr_t") or given.startswith("std::initializer_list<"):
            return values[0]
        if given == "std::nullopt_t":
            return EMPTY
    return f"{{{listed(values)}}}"


def aggregate(type_: Type, items: list[Cursor]) -> Value:
    """Names the fields that differ from their defaults."""
    fields = {one.spelling: one for one in type_.get_fields()} if type_.kind == TypeKind.RECORD else {}
    if not items or len(items) > len(fields) or plain_name(type_).startswith("std::"):
        return constructed(type_, items)
    values = {}
    for position, item in zip(fields, items):
        parts = list(item.get_children())
        is_designated = len(parts) == 2 and parts[0].kind == Kind.MEMBER_REF
        values[parts[0].spelling if is_designated else position] = evaluate(parts[1] if is_designated else item)
    return f"{{{listed([f'.{name} = {value}' for name, value in values.items() if value != value_of(fields[name])])}}}"


def duration_arithmetic(sign: str, values: list[Value], tick: Fraction) -> Time | None:
    if len(values) != 2 or sign not in ("+", "-", "*", "/") or any(isinstance(one, str) for one in values):
        return None
    left, right = (one.seconds if isinstance(one, Time) else Fraction(str(one)) for one in values)
    exact = left + right if sign == "+" else left - right if sign == "-" else left * right if sign == "*" else left / right
    return Time(int(exact / tick) * tick)


def returned_by(function: Cursor) -> Cursor | None:
    """Returns the expression of a function whose body is one `return`."""
    definition = function.get_definition()
    bodies = [one for one in definition.get_children() if one.kind == Kind.COMPOUND_STMT] if definition is not None else []
    statements = [one for body in bodies for one in body.get_children()]
    return operands(statements[0])[0] if [one.kind for one in statements] == [Kind.RETURN_STMT] else None


def called(call: Cursor, type_: Type) -> Value:
    function = call.referenced
    arguments = [one for one in call.get_arguments() if one.location.file]  # omitted arguments have no place
    if function is None or function.kind == Kind.CONSTRUCTOR:
        return constructed(type_, arguments if function is not None else operands(call))
    if function.kind == Kind.CXX_METHOD and not function.is_static_method() or function.kind == Kind.CONVERSION_FUNCTION:
        return f"{function.spelling}({listed([evaluate(one) for one in operands(call)])})"
    tick = tick_of(type_)
    if function.spelling.startswith('operator""'):
        literal = next(call.get_tokens()).spelling
        if tick and (number := re.fullmatch(r"([\d.]+)[a-z]+", literal.replace("'", ""))):
            return Time(Fraction(number[1]) * tick)
        return evaluate(arguments[0]) if plain_name(type_).startswith(STRINGS) else literal
    if not arguments and (result := returned_by(function)) is not None:
        return evaluate(result)
    values = [evaluate(one) for one in arguments]
    return tick and duration_arithmetic(function.spelling.removeprefix("operator"), values, tick) \
        or f"{function.spelling}({listed(values)})"


def evaluate(expression: Cursor) -> Value:
    kind, type_ = expression.kind, expression.type.get_canonical()
    if is_number(type_) and (number := computed_by_clang(expression)) is not None:
        return number_as(type_, number)
    if kind == Kind.STRING_LITERAL:
        return expression.spelling
    if kind == Kind.CXX_NULL_PTR_LITERAL_EXPR:
        return EMPTY
    if kind == Kind.CALL_EXPR:
        return called(expression, type_)
    if kind == Kind.INIT_LIST_EXPR:
        return aggregate(type_, operands(expression))
    if kind == Kind.DECL_REF_EXPR:
        named = expression.referenced
        if named is not None and named.kind == Kind.VAR_DECL and initializer(named) is not None:
            return value_of(named)
        return expression.spelling
    parts = operands(expression)
    if kind == Kind.MEMBER_REF_EXPR:
        return ".".join([*(str(evaluate(one)) for one in parts), expression.spelling])
    if len(parts) == 1 and (kind in (Kind.UNEXPOSED_EXPR, Kind.PAREN_EXPR) or "CAST" in kind.name):
        return evaluate(parts[0])
    if kind == Kind.UNEXPOSED_EXPR and not parts:
        return zero_of(type_)
    return " ".join(word for token in expression.get_tokens() for word in token.spelling.split())
