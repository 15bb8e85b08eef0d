"""Splits C++ text into a tree of tokens and brackets.

This is not a C++ parser. It relies on clang-format, which puts spaces around every binary operator and none before the
`<` of a template, the `&&` of a reference or the `{` of an initialiser.
"""
import dataclasses
import re

TOKEN = re.compile(r"""
    (?P<skipped>\s+ | //[^\n]* | /\*.*?\*/ | \#(?:\\\n|[^\n])*)
  | (?:u8)?R"(?P<mark>\w*)\(.*?\)(?P=mark)"
  | "(?:\\.|[^"\\])*" | '(?:\\.|[^'\\])*'
  | \d(?:[eE][-+]|[\w.'])* | \w+
  | <=> | <<=? | (?<=\s)>>=? | \.\.\. | :: | -> | \+\+ | -- | && | \|\| | [-+*/%&|^!=<]= | (?<=\s)>= | .
""", re.VERBOSE | re.DOTALL)
CLOSERS = {"(": ")", "[": "]", "{": "}", "<": ">"}


class Unreadable(Exception):
    """The brackets of a text do not match."""


@dataclasses.dataclass
class Node:
    """A token or a pair of brackets. For brackets, `text` is "()", "[]", "{}", or "<>" for a template."""
    text: str
    begin: int
    end: int
    spaced: bool  # preceded by whitespace
    inside: list["Node"] = dataclasses.field(default_factory=list)

    def is_word(self) -> bool:
        return self.text.isidentifier()


def opens(token: Node, before: list[Node]) -> bool:
    if token.text != "<":
        return token.text in CLOSERS
    last = before[-1].text if before else ""
    return last == "template" or (not token.spaced and last != "operator")


def read(text: str) -> list[Node]:
    stack = [Node("", 0, 0, False)]
    for found in TOKEN.finditer(text):
        if found["skipped"]:
            continue
        token = Node(found[0], found.start(), found.end(), text[found.start() - 1:found.start()].isspace())
        innermost = stack[-1]
        if opens(token, innermost.inside):
            token.text += CLOSERS[token.text]
            innermost.inside.append(token)
            stack.append(token)
        elif token.text == innermost.text[1:] and not (token.text == ">" and token.spaced):
            stack.pop().end = token.end
        elif token.text in (")", "]", "}"):
            raise Unreadable(f"line {line_of(text, token.begin)}: unexpected {token.text}")
        else:
            innermost.inside.append(token)
    if len(stack) > 1:
        raise Unreadable(f"line {line_of(text, stack[-1].begin)}: {stack[-1].text[0]} is not closed")
    return stack[0].inside


def line_of(text: str, offset: int) -> int:
    return text.count("\n", 0, offset) + 1


def split(nodes: list[Node], *separators: str) -> list[list[Node]]:
    parts: list[list[Node]] = [[]]
    for node in nodes:
        if node.text in separators and (node.spaced or node.text in (",", ";")):
            parts.append([])
        else:
            parts[-1].append(node)
    return parts


def one_line(text: str) -> str:
    """Removes comments and joins the text into one line."""
    words = "".join(" " if found["skipped"] else found[0] for found in TOKEN.finditer(text))
    return re.sub(r"(?<=[(\[{]) | (?=[)\]}]|\.\w|->\w)", "", " ".join(words.split()))
