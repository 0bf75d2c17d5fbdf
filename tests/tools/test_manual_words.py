import re

from planted_tree import PlantedTree

import manual_words
import tidy


class ManualWords(PlantedTree):
    def problems(self, text, path="docs/operations/a.md"):
        self.write(path, f"# A page\n\n{text}\n")
        return tidy.check_tree(self.top)[1]

    def test_names_the_line_and_the_standard_term(self):
        text = "```sh\ntrue\n```\n\n    true\n\nAsk `a` or [the Door](a.md) for `c`."
        self.assert_found(self.problems(text), "a.md:9:", '"Door"', "HTTP gateway")

    def test_finds_a_phrase_across_lines(self):
        self.assert_found(self.problems("A majority of\nthe nodes has it."), "a.md:3:", "voters")

    def test_passes_code_and_the_targets_of_links(self):
        self.write("docs/operations/lanes.md", "# Another page\n")
        for text in ("The file `ballast`.", "```\na `lane`\n```", "    cat door", "[A](lanes.md)"):
            with self.subTest(text):
                self.assertEqual(self.problems(text), [])

    def test_passes_everyday_words(self):
        self.assertEqual(self.problems("Make room in front of the whole plane, by e-mail."), [])

    def test_passes_the_pages_for_developers(self):
        self.assertEqual(self.problems("A lane.", "docs/internals/a.md"), [])
        self.assertEqual(self.problems("A lane.", "tests/README.md"), [])

    def test_finds_the_words_of_mechanisms_and_passes_their_everyday_uses(self):
        for text in ("Its itinerary.", "A namesake.", "It asks for a hint.", "The survey.", "On its board.",
                     "The connector's carrier.", "At the desk.", "It costs the front more."):
            with self.subTest(text):
                self.assert_found(self.problems(text), "the manual does not say")
        self.assertEqual(self.problems("No identity hint, a circuit board, a mobile carrier, the front of a help desk."), [])

    def test_a_term_that_users_meet_is_explained_where_a_page_first_uses_it(self):
        self.write("docs/operations/scaling.md", "# Scaling\n")
        self.write("docs/operations/other.md", "# Other\n")
        for first in ("A [spread cluster](scaling.md).", "It is *spread* if it has three copies."):
            with self.subTest(first):
                self.assertEqual(self.problems(f"## A spread cluster\n\n{first}\n\nA spread cluster."), [])
        for first in ("A spread cluster.", "A [spread cluster](other.md).", "It is **not spread**.", "*It* is spread, *or* not."):
            with self.subTest(first):
                self.assert_found(self.problems(f"{first}\n\nA [spread cluster](scaling.md)."), "a.md:3:", '"spread" is new')

    def test_passes_the_usual_meanings_of_terms(self):
        self.assertEqual(self.problems("The load is spread over heartbeats. A SUBACK grants straight quotes."), [])
        self.assertEqual(self.problems("It goes to the exchange.", "docs/connectors/rabbitmq.md"), [])
        self.assert_found(self.problems("It goes to the exchange."), '"exchange" is new')

    def test_the_glossary_has_every_term(self):
        glossary = (tidy.TOP / "docs" / "internals" / "glossary.md").read_text(encoding="utf-8")
        entries = " ".join(f"the *{word}" for cell in re.findall(r"(?m)^\| ([^|]+)\|", glossary) for word in cell.split(", "))
        self.assertEqual([term for term in manual_words.TERMS if not re.search(term.pattern, entries)], [])
