from planted_tree import PlantedTree

import tidy

OTHER_PAGE = """# Other

## The `max_size` of [MQTT 3.1](a/page.md), again

## Other

<a id="former-heading"></a>

```sh
# Comment
```
"""


class MarkdownLinks(PlantedTree):
    def problems(self, text):
        self.write("docs/other.md", OTHER_PAGE)
        self.write("docs/two words.txt", "text\n")
        self.write("docs/a/page.md", f"# A page\n\n{text}\n")
        return tidy.check_tree(self.top)[1]

    def test_names_the_line_and_the_missing_file(self):
        text = "```\ncode\n```\nSee `a` and [`b`](other.md) or `c`."
        self.assert_found(self.problems(text), "page.md:6:", "docs/a/other.md")

    def test_finds_every_form_of_link(self):
        for text in ("![A](gone)", '[A](gone "Title")', "[A\nB](gone#a)", "[a]: gone",
                     '<img src="gone" alt="A">', '<a href="gone">A</a>'):
            with self.subTest(text):
                self.assert_found(self.problems(text), "docs/a/gone is not")

    def test_finds_a_missing_heading(self):
        for target in ("#other", "../other.md#other-2", "../other.md#comment"):
            with self.subTest(target):
                self.assert_found(self.problems(f"[A]({target})"), "has no heading")

    def test_finds_a_file_outside_the_repository(self):
        for target in ("../../..", self.top):
            with self.subTest(target):
                self.assert_found(self.problems(f"[A]({target})"), "not in the repository")

    def test_passes_files_folders_and_headings(self):
        for target in ("..", "../two%20words.txt#L1", "#a-page", "../other.md#other-1", "../other.md#former-heading",
                       "../other.md#the-max_size-of-mqtt-31-again"):
            with self.subTest(target):
                self.assertEqual(self.problems(f"[A]({target})"), [])

    def test_passes_code_and_other_sites(self):
        for text in ("`[&](auto)`", "~~~\n[&](auto)\n~~~", "[A](https://a.example/b#c)"):
            with self.subTest(text):
                self.assertEqual(self.problems(text), [])


class Index(PlantedTree):
    def problems(self, index):
        self.write("docs/README.md", f"# Index\n\n{index}\n")
        return tidy.check_tree(self.top)[1]

    def test_a_page_must_be_linked_and_not_only_named(self):
        self.write("docs/a/page.md", "# A page\n\n## Part\n")
        for index in ("a/page.md", "`[A](a/page.md)`", "[A](a)"):
            with self.subTest(index):
                self.assert_found(self.problems(index), "docs/a/page.md:1: this page is not in docs/README.md")
        self.assertEqual(self.problems("[A](a/page.md#part)"), [])

    def test_decisions_have_an_index_of_their_own(self):
        self.write("docs/adr/1.md", "# One\n")
        self.write("docs/adr/README.md", "# Decisions\n")
        self.assert_found(self.problems("[A](adr/README.md)"), "docs/adr/1.md:1: this page is not in docs/adr/README.md")
        self.write("docs/adr/README.md", "# Decisions\n\n[One](1.md)\n")
        self.assert_found(self.problems("Nothing."), "docs/adr/README.md:1: this page is not in docs/README.md")
