"""Keeps the private words of docs/internals/glossary.md out of the prose of the manual.

Code, quoted identifiers and the targets of links may have them, because released names stay.
Words with an everyday meaning, such as "room" and "whole", are found only in fixed phrases.

Some words stay, because users meet them in a flag, a metric or an output. Where a page first uses
such a term, it explains it and sets it in italics, or links to a page that does.
"""

import dataclasses
import re
from collections.abc import Iterator

import markdown_links

MANUAL = ("README.md", "CHANGELOG.md", "SECURITY.md", "docs/", "deploy/helm/README.md")
FOR_DEVELOPERS = ("docs/adr/", "docs/internals/", "docs/ARCHITECTURE.md", "docs/STYLE.md",
                  "docs/building.md")

# Each pattern maps to what the manual says instead.
PRIVATE_WORDS = {
    r"doors?": "HTTP gateway",
    r"fronts|(?:a|each|every)\s+front|the\s+front(?!\s+of\b)": "I/O thread",
    r"lanes?": "the publishes from a node to a shard",
    r"mail|mailbox(?:es)?": "a thread's queue",
    r"rooms|(?:sub-|pure\s+)room": "component",
    r"seats?|(?:its|shard's)\s+votes": "voter",
    r"whole\s+replicas?": "complete replica",
    r"ballast": "reserved space",
    r"meta\s+group": "the list of members",
    r"amnesiacs?": "a replica that has lost entries",
    r"applicants?": "a node that waits for admission",
    r"majority\s+of\s+(?:the\s+)?nodes": "a majority of the shard's voters",
    r"(?<!identity\s)hints?": "the list of a group's members that have room",
    r"itinerar(?:y|ies)": "the receivers of a retained message",
    r"namesakes?": "a new user with the name of an earlier one",
    r"surveys?": "what the nodes report",
    r"(?:its|connector's)\s+board": "the status of a connector",
    r"(?:its|connector's)\s+carrier": "the thread of a connector",
    r"(?<!help\s)desks?": "the queue of an authenticator",
    r"outbox(?:es)?": "messages on their way between shards",
    r"parked": "kept for a lost shard",
    r"inquir(?:y|ies)": "the search for a bad message",
    r"census": "the count of a tenant's sessions",
    r"pledges?": "a node's promise to found a cluster",
    r"lent": "run by a worker",
}
PRIVATE = re.compile(r"(?<![\w/-])(?:(" + ")|(".join(PRIVATE_WORDS) + r"))\b", re.IGNORECASE)


@dataclasses.dataclass(frozen=True)
class Term:
    pattern: str
    explained_in: str
    usual_in: tuple[str, ...] = ()  # These pages use the word in its usual meaning.


TERMS = (
    Term(r"spread(?=\s+(?:cluster|nodes))|(?:(?<=is )|(?<=was )|(?<=not )|(?<=\*))spread(?!\s+(?:over|evenly))",
         "docs/operations/scaling.md"),
    Term(r"(?:(?<=\ba )|(?<=the )|(?<=its )|(?<=their )|(?<=of )|(?<=, )|(?<=[*\[]))grants?", "docs/identity/README.md",
         ("docs/connectors/postgresql.md",)),
    Term(r"drawn\s+secrets?", "docs/identity/users.md"),
    Term(r"beats?", "docs/operations/sizing.md"),
    Term(r"(?:(?<=the )|(?<=\*))exchange", "docs/operations/threads.md", ("docs/connectors/rabbitmq.md", "docs/operations/access.md")),
    Term(r"straight(?!\s+(?:double\s+)?quotes)", "docs/internals/shared-subscriptions.md"),
    Term(r"outlines?", "docs/operations/edge-nodes.md"),
    Term(r"witness(?:es)?", "docs/clustering.md"),
    Term(r"cutoffs?", "docs/internals/cutoffs.md"),
    Term(r"keepers?", "docs/amqp.md"),
)
# Programs write the first two pages, and nobody reads a changelog from its top.
WITHOUT_EXPLANATIONS = ("docs/operations/configuration.md", "docs/conformance.md", "CHANGELOG.md")

ITALIC = re.compile(r"(?<![\w*])\*\w[^*\n]*\*(?!\*)")
NOT_PROSE = re.compile(
    r"^ *```.*?^ *```"  # a fenced block
    r"|(?<=\n\n)(?: {4}[^\n]*\n)+"  # an indented block
    r"|`[^`]*`|\]\([^)]*\)|<!--.*?-->",
    re.MULTILINE | re.DOTALL,
)


def unexplained(path: str, text: str, prose: str) -> Iterator[str]:
    """Headings do not count as a use. `prose` has the lines of `text`."""
    prose = markdown_links.without(markdown_links.HEADING, prose)
    links = {(line, target) for line, target, _ in markdown_links.links_of(path, text)}
    for term in TERMS:
        first = re.search(rf"(?<![\w-])(?:{term.pattern})\b", prose, re.IGNORECASE)
        if first is None or path in term.usual_in:
            continue
        line = prose.count("\n", 0, first.start()) + 1
        word = " ".join(first[0].split())
        is_italic = any(italic.start() < first.start() < italic.end() for italic in ITALIC.finditer(prose))
        if not is_italic and (line, term.explained_in) not in links:
            yield (f'{path}:{line}: "{word}" is new on this page; '
                   f"explain it in italics, or link to {term.explained_in}")


def check(path: str, text: str) -> Iterator[str]:
    """Yields a finding for each private word and unexplained term, if the Markdown file belongs to the manual."""
    if not path.startswith(MANUAL) or path.startswith(FOR_DEVELOPERS):
        return
    prose = NOT_PROSE.sub(lambda match: "`" + "\n" * match[0].count("\n"), text)
    for match in PRIVATE.finditer(prose):
        line = prose.count("\n", 0, match.start()) + 1
        for found, instead in zip(match.groups(), PRIVATE_WORDS.values()):
            if found:
                words = " ".join(found.split())
                yield f'{path}:{line}: the manual does not say "{words}"; write "{instead}"'
    if path not in WITHOUT_EXPLANATIONS:
        yield from unexplained(path, text, prose)
