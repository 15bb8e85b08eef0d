"""Lists the public declarations of C++ headers and their default values, with libclang.

A declaration becomes one or more facts that a program can rely on: a function has one for each number of arguments
that it accepts, and a variant one for each alternative. So a compatible change only adds facts.
"""

from __future__ import annotations

import collections
import dataclasses
import functools
import lzma
import os
import pathlib
import re
from collections.abc import Iterator
from typing import NamedTuple

from clang import cindex
from clang.cindex import AccessSpecifier, Cursor, CursorKind as Kind

import values

CLASSES = (Kind.CLASS_DECL, Kind.STRUCT_DECL, Kind.UNION_DECL, Kind.CLASS_TEMPLATE, Kind.CLASS_TEMPLATE_PARTIAL_SPECIALIZATION)
FUNCTIONS = (Kind.FUNCTION_DECL, Kind.CXX_METHOD, Kind.CONSTRUCTOR, Kind.CONVERSION_FUNCTION, Kind.FUNCTION_TEMPLATE)
ALIASES = (Kind.TYPE_ALIAS_DECL, Kind.TYPEDEF_DECL)
VARIANTS = ("std::variant<", "core::base::Variant<")
# Templates whose list of arguments may grow.
LISTS = (*VARIANTS, "core::base::Alternatives<", "core::parts::Hooks<", "core::server::DutyList<", "core::state::TableList<")
PROTECTED = " (protected)"
RELEASED = pathlib.Path(__file__).resolve().with_name("declarations.txt.xz")
FLAGS = ["-xc++", "-std=c++23", "-w", "-ferror-limit=10"]
# The first words of the facts about values.
VALUES = ("value ", "at least ", "initialized", "default ")
# Constants that may grow: limits, the lengths of tables, and the versions of formats.
GROWING = re.compile(r"::(max|most|longest)(_\w+)?$|_(count|version)$|::written_operator_capabilities$")
# Constants that may change: the program's versions, the end of a growing enum, and the tolerances of the simulator's rules.
CHANGING = re.compile(r"::(own_revision|api_version|last_entry_kind)$|^simulator::checkers::")


class Fact(NamedTuple):
    name: str  # qualified
    what: str  # the kind of declaration, and its type


@dataclasses.dataclass
class Declarations:
    headers: dict[Fact, set[str]]  # the headers that declare each fact
    symbols: dict[Fact, str]  # of the functions and variables that a library must define
    variants: dict[str, list[str]]  # the names of each variant, by its spelling

    def shortened(self, fact: Fact) -> Fact:
        """A variant may gain alternatives, so other declarations refer to it by its first name."""
        for spelling in sorted(self.variants, key=len, reverse=True) if "ariant<" in fact.what else []:
            fact = Fact(fact.name, fact.what.replace(spelling, self.variants[spelling][0]))
        return fact


def spelled(type_: cindex.Type) -> str:
    text = re.sub(r"\((lambda|unnamed|anonymous)[^)]* at [^)]*\)", r"(\1)", type_.get_canonical().spelling)
    text = re.sub(r"type-parameter-\d+-", "T", text)
    return re.sub(r"std::basic_(string(?:_view)?)<char>", r"std::\1", text)


def with_public_bases(type_: cindex.Type) -> Iterator[cindex.Type]:
    """A class still converts to its old base if a new one is put between them."""
    yield type_
    for member in type_.get_canonical().get_declaration().get_children():
        if member.kind == Kind.CXX_BASE_SPECIFIER and member.access_specifier == AccessSpecifier.PUBLIC:
            yield from with_public_bases(member.type)


def qualifier(scope: Cursor) -> str:
    return "" if scope.kind == Kind.TRANSLATION_UNIT else f"{qualifier(scope.semantic_parent)}{scope.spelling}::"


def words_before_name(cursor: Cursor) -> set[str]:
    extent = cindex.SourceRange.from_locations(cursor.extent.start, cursor.location)
    return {token.spelling for token in cursor.translation_unit.get_tokens(extent=extent)}


def signatures(function: Cursor) -> Iterator[str]:
    """Yields the function's type for each number of arguments that it accepts."""
    type_ = function.type.get_canonical()
    types = [spelled(one) for one in type_.argument_types()]
    defaults = sum(any(token.spelling == "=" for token in one.get_tokens())
                   for one in function.get_children() if one.kind == Kind.PARM_DECL)
    qualifiers = " const" * function.is_const_method() + ("", " &", " &&")[type_.get_ref_qualifier().value]
    for count in range(len(types) - defaults, len(types) + 1):
        yield f"({', '.join(types[:count])}){qualifiers} -> {spelled(type_.get_result())}"


def function_facts(function: Cursor) -> Iterator[str]:
    if function.is_deleted_method():
        return
    abilities = {"function": True, "static": function.is_static_method(),
                 "constexpr": function.is_definition() and "constexpr" in words_before_name(function)}
    yield from (f"{ability} {one}" for one in signatures(function) for ability, has in abilities.items() if has)
    if function.is_virtual_method():
        yield f"virtual {[*signatures(function)][-1]}"  # an override must have all parameters
    types = [spelled(one) for one in function.type.get_canonical().argument_types()]
    for count, parameter in enumerate((one for one in function.get_children() if one.kind == Kind.PARM_DECL), 1):
        if values.initializer(parameter) is not None:
            yield f"default ({', '.join(types[:count])}){' const' * function.is_const_method()} = {values.value_of(parameter)}"


def type_facts(kind: str, type_: cindex.Type) -> Iterator[str]:
    type_ = type_.get_canonical()
    if not type_.spelling.startswith(LISTS):
        yield f"{kind} {spelled(type_)}"
        return
    yield f"{kind} {type_.spelling.partition('<')[0]}"
    arguments = (spelled(type_.get_template_argument_type(index)) for index in range(type_.get_num_template_arguments()))
    yield from (f"with {argument}" for argument in arguments if argument)


def data_facts(data: Cursor) -> Iterator[str]:
    """Leaves out the length of a table, which may grow. Only a field's literal length counts."""
    for what in type_facts("field" if data.kind == Kind.FIELD_DECL else "variable", data.type):
        length = re.search(r"^\w+ (?:(?:const )?std::array<.*, |.*\[)(\d+)[]>]$", what)
        if length and (data.kind == Kind.VAR_DECL or all(token.spelling != length[1] for token in data.get_tokens())):
            what = f"{what[:length.start(1)]}N{what[-1]}"
        yield what
    if data.kind == Kind.VAR_DECL and "constexpr" in words_before_name(data):
        yield "constexpr"
    yield from default_facts(data) if data.kind == Kind.FIELD_DECL else constant_facts(data)


def default_facts(field: Cursor) -> Iterator[str]:
    yield f"value {values.value_of(field)}"
    type_ = field.type.get_canonical()
    is_scalar = values.is_number(type_) or values.tick_of(type_) or type_.kind == cindex.TypeKind.POINTER
    if is_scalar and values.initializer(field) is not None:
        yield "initialized"  # otherwise only `T{}` makes it zero


def constant_facts(constant: Cursor) -> Iterator[str]:
    """Yields the value of a number or a word. Tables, sentences and timers are no promise, unless they are a default."""
    name, type_ = qualifier(constant.semantic_parent) + constant.spelling, constant.type.get_canonical()
    is_text = type_.spelling.startswith(("const char", "const std::basic_string"))
    is_default = constant.spelling.startswith("default_")
    if not (values.is_number(type_) or is_text or is_default) or CHANGING.search(name):
        return
    if type_.is_const_qualified() and values.initializer(constant) is not None:
        value = values.value_of(constant)
        if isinstance(value, int) and GROWING.search(f"::{name}"):
            yield f"at least {value}"
        elif is_default or re.fullmatch(r'[\w.+-]+|"[^ ]*"', str(value)):
            yield f"value {value}"


class Reader:
    def __init__(self, folders: list[str]) -> None:
        self.folders = folders
        self.facts: list[tuple[Fact, str]] = []
        self.symbols: dict[Fact, str] = {}
        self.variants: dict[str, list[str]] = {}

    @functools.cache
    def header_at(self, path: str) -> str:
        return next((os.path.relpath(path, folder) for folder in self.folders if path.startswith(folder + "/")), "")

    def header_of(self, cursor: Cursor) -> str:
        return self.header_at(cursor.location.file.name) if cursor.location.file else ""

    def add(self, name: str, what: str, header: str) -> None:
        self.facts.append((Fact(name, what), header))

    def read_namespace(self, namespace: Cursor, scope: str) -> None:
        for cursor in namespace.get_children():
            header = self.header_of(cursor)
            if header and cursor.kind == Kind.NAMESPACE:
                self.read_namespace(cursor, f"{scope}{cursor.spelling}::")
            elif header and (cursor.semantic_parent is None or cursor.semantic_parent.kind not in CLASSES):
                self.read(cursor, qualifier(cursor.semantic_parent) if cursor.kind in CLASSES else scope, header)

    def read(self, cursor: Cursor, scope: str, header: str) -> None:
        kind, name = cursor.kind, scope + cursor.spelling
        is_private = cursor.access_specifier == AccessSpecifier.PRIVATE and kind != Kind.FRIEND_DECL
        if is_private or cursor.spelling.startswith("boost_"):  # BOOST_DESCRIBE_STRUCT declares those
            return
        if kind in CLASSES or kind == Kind.ENUM_DECL:
            definition = cursor.get_definition()
            if definition is not None and (cursor.is_definition() or cursor.lexical_parent.kind in CLASSES):
                is_specialization = kind != Kind.CLASS_TEMPLATE and "<" in cursor.displayname
                self.read_type(definition, scope + cursor.displayname if is_specialization else name, self.header_of(definition))
        elif kind in (*FUNCTIONS, Kind.FIELD_DECL, Kind.VAR_DECL):
            if Kind.CONSTRUCTOR.value in (kind.value, cindex.conf.lib.clang_getTemplateCursorKind(cursor)):
                name = f"{scope}(constructor)"
            for what in function_facts(cursor) if kind in FUNCTIONS else data_facts(cursor):
                self.add(name, what + PROTECTED * (cursor.access_specifier == AccessSpecifier.PROTECTED), header)
                self.note_symbol(cursor)
        elif kind == Kind.DESTRUCTOR:
            self.add(scope.removesuffix("::"), "type", header)
            self.note_symbol(cursor)
        elif kind in ALIASES:
            self.read_alias(cursor.underlying_typedef_type.get_canonical(), name, header)
        elif kind == Kind.FRIEND_DECL:
            for friend in cursor.get_children():
                if friend.kind in FUNCTIONS:
                    self.read(friend, scope, header)
        elif kind == Kind.USING_DECLARATION:
            overloads, library = cursor.referenced, cindex.conf.lib
            for index in range(library.clang_getNumOverloadedDecls(overloads)):
                used = library.clang_getOverloadedDecl(overloads, index)
                if used.kind in (Kind.CLASS_DECL, Kind.STRUCT_DECL, Kind.ENUM_DECL):
                    self.read_alias(used.type.get_canonical(), name, header)
                else:
                    self.read(used, scope, header)
        elif kind.is_declaration() and cursor.spelling and not kind.name.startswith("TEMPLATE_"):
            self.add(name, "name", header)  # an enumerator, a concept, or the template of an alias or a variable

    def note_symbol(self, cursor: Cursor) -> None:
        is_inline = cursor.get_definition() is not None or cindex.conf.lib.clang_Cursor_isFunctionInlined(cursor)
        if self.header_of(cursor) and not is_inline and not cursor.is_pure_virtual_method():
            scope = cursor
            while scope.kind != Kind.TRANSLATION_UNIT and "TEMPLATE" not in scope.kind.name:
                scope = scope.semantic_parent
            if scope.kind == Kind.TRANSLATION_UNIT:
                self.symbols[self.facts[-1][0]] = cursor.mangled_name

    def read_alias(self, type_: cindex.Type, name: str, header: str) -> None:
        self.add(name, "type", header)
        if type_.spelling.startswith(VARIANTS):
            self.variants.setdefault(spelled(type_), []).append(name)
        for what in type_facts("alias", type_):
            self.add(name, what, header)

    def read_type(self, type_: Cursor, name: str, header: str) -> None:
        self.add(name, "type", header)
        members = list(type_.get_children())
        if not type_.is_scoped_enum() and all(one.kind != Kind.CXX_FINAL_ATTR for one in members):
            self.add(name, "unscoped" if type_.kind == Kind.ENUM_DECL else "derivable", header)
        if type_.kind != Kind.ENUM_DECL and not any(one.kind == Kind.CONSTRUCTOR for one in members):
            self.add(f"{name}::(constructor)", "function () -> void", header)
            if all(one.access_specifier == AccessSpecifier.PUBLIC if one.kind == Kind.FIELD_DECL else not one.is_virtual_method()
                   for one in members):
                self.add(name, " ".join(["aggregate", *(one.spelling for one in members if one.kind == Kind.FIELD_DECL)]), header)
        if type_.kind == Kind.ENUM_DECL and any(values.operands(one) for one in members):  # positions are no promise
            for one in members:
                if one.kind == Kind.ENUM_CONSTANT_DECL:
                    self.add(f"{name}::{one.spelling}", f"value {one.enum_value}", header)
        for member in members:
            if member.is_pure_virtual_method():
                self.add(name, f"requires {member.spelling}{[*signatures(member)][-1]}", header)
            if member.kind == Kind.CXX_BASE_SPECIFIER and member.access_specifier == AccessSpecifier.PUBLIC:
                for base in with_public_bases(member.type):
                    for what in type_facts("base", base):
                        self.add(name, what, header)
            else:
                self.read(member, f"{name}::", header)

    def result(self) -> Declarations:
        out = Declarations({}, {}, self.variants)
        for fact, header in self.facts:
            out.headers.setdefault(out.shortened(fact), set()).add(header)
        out.symbols = {out.shortened(fact): symbol for fact, symbol in self.symbols.items()}
        return out


def text_of(header: str, folders: list[str]) -> str:
    paths = (pathlib.Path(folder, header) for folder in folders)
    return next((path.read_text(encoding="utf-8") for path in paths if path.exists()), "")


def read(headers: list[str], folders: list[str]) -> Declarations:
    """Compiles `headers` as one unit, with `folders` as the include path. Exits if they do not compile."""
    source = "".join(f"#include <{header}>\n" for header in headers)
    unit = cindex.Index.create().parse("all.cpp", [*FLAGS, *(f"-I{folder}" for folder in folders)], [("all.cpp", source)],
                                       cindex.TranslationUnit.PARSE_INCOMPLETE)  # instantiates no function bodies at the end
    if errors := [str(one) for one in unit.diagnostics if one.severity >= cindex.Diagnostic.Error]:
        raise SystemExit("\n".join(["The headers do not compile together:", *errors]))
    reader = Reader(folders)
    reader.read_namespace(unit.cursor, "")
    for header in sorted({reader.header_at(one.include.name) for one in unit.get_includes()} - {""}):
        text = re.sub(r"(?s)#ifdef NOMAD_OWN_BUILD.*?#e", "", text_of(header, folders))
        for macro in re.findall(r"^#define (\w+)", text, re.MULTILINE):
            reader.add(macro, "macro", header)
    return reader.result()


def save(path: pathlib.Path, facts: dict[Fact, set[str]]) -> None:
    rows = sorted(f"{header}\t{fact.name}\t{fact.what}\n" for fact, headers in facts.items() for header in headers)
    path.write_bytes(lzma.compress("".join(rows).encode()))


def load(path: pathlib.Path) -> dict[Fact, set[str]]:
    facts = collections.defaultdict(set)
    for row in lzma.decompress(path.read_bytes()).decode().splitlines():
        header, name, what = row.split("\t")
        facts[Fact(name, what)].add(header)
    return dict(facts)
