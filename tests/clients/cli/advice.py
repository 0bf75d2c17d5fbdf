"""Finds the `godwit …` commands in the texts that an operator reads when something has to be done."""

import re
import typing

import yaml

from kit.broker import TOP

SOURCES = ("deploy/prometheus/alerts.yaml", "deploy/grafana/source/*.yaml", "deploy/helm/templates/NOTES.txt",
           "broker/admin/page/**/*.js", "broker/admin/page/*.html", "broker/**/*.cc", "broker/**/*.h",
           "docs/operations/troubleshooting.md", "docs/operations/monitoring.md", "docs/operations/log-events.md")

COMMENT = r"//[^\n]*|/\*.*?\*/"
QUOTED = r'"(?:\\.|[^"\\\n])*"'
APOSTROPHED = r"'(?:\\.|[^'\\\n])*'"
# Comments and characters are matched too, so that a quote in them begins no string. 1'000 has no character.
CPP_TOKEN = re.compile(rf'{COMMENT}|(?<!\w){APOSTROPHED}|R"(?P<mark>\w*)\((?P<raw>.*?)\)(?P=mark)"'
                       rf"|(?P<joined>{QUOTED}(?:\s*{QUOTED})*)", re.DOTALL)
JS_TOKEN = re.compile(rf"{COMMENT}|(?P<text>{QUOTED}|{APOSTROPHED}|`(?:\\.|[^`\\])*`)", re.DOTALL)

IN_CODE = re.compile(r"`(?:[^`\n]* -- )?(godwit [^`]+)`")
IN_PROSE = re.compile(r"(?:: |\bwith |\buse |\brun |<\(| -- |^ *\w+=\S+ )(godwit [a-z].*?)(?=[.,;]\s|\.?$|\)| \| |`)",
                      re.MULTILINE)
# "Written by `godwit token`" names a command, and tells nobody to run it.
BEFORE_A_NAME = re.compile(r"\b(?:by|from|of|only|since|that|unless|what|\d+)\s+$", re.IGNORECASE)
# It is how the manual calls the tool.
TOOL = "godwit ctl"


class Advice(typing.NamedTuple):
    command: str
    is_only_named: bool = False


def unescaped(literal):
    return re.sub(r"\\(.)", lambda found: "\n" if found[1] == "n" else found[1], literal[1:-1])


def strings_in(value):
    if isinstance(value, str):
        return [value]
    parts = value.values() if isinstance(value, dict) else value if isinstance(value, list) else ()
    return [text for part in parts for text in strings_in(part)]


def texts_of(source, suffix):
    """Returns what a reader gets to see of a file: no comments, and adjacent literals of C++ as one text."""
    if suffix in (".cc", ".h"):
        return [found["raw"] or "".join(map(unescaped, re.findall(QUOTED, found["joined"] or "")))
                for found in CPP_TOKEN.finditer(source)]
    if suffix == ".js":
        texts = [unescaped(found["text"]) for found in JS_TOKEN.finditer(source) if found["text"]]
        return [f"`{text}`" if text.startswith("godwit ") else text for text in texts]
    if suffix == ".yaml":
        return strings_in(yaml.load(source, yaml.CSafeLoader))
    return [re.sub(r"</?code>", "`", source)]


def advice_in(source, suffix):
    found = set()
    for text in texts_of(source, suffix):
        for code in IN_CODE.finditer(text):
            command = " ".join(code[1].split())
            found.add(Advice(command, command == TOOL or bool(BEFORE_A_NAME.search(text[:code.start()]))))
        found.update(Advice(prose[1]) for prose in IN_PROSE.finditer(text))
    return found


def all_advice():
    """Returns the files of each advice."""
    files = {}
    for path in (path for pattern in SOURCES for path in sorted(TOP.glob(pattern))):
        source = path.read_text(encoding="utf-8")
        for advice in advice_in(source, path.suffix) if re.search(r"\bgodwit ", source) else ():
            files.setdefault(advice, []).append(str(path.relative_to(TOP)))
    return files
