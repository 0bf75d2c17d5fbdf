"""class_sizes.py counts the functions and the collaborators of a class."""

import unittest

import class_sizes

HEADER = """
enum class Kind { kOne };
class Flow final : public Base {
 public:
  struct Needs { const Settings& settings; Wire& wire; };
  explicit Flow(const Needs& needs) : needs_(needs), size_{0} {}
  Flow(const Flow&) = delete;
  using Visit = std::function<void(int)>;
  void take(Packet packet = {});
  [[nodiscard]] bool empty() const { if (size_) { return false; } return true; }
  template <class Each> void for_each(Each each) {}

 private:
  struct Entry { void clear(); Other* other; };
  Needs needs_;
  const Log* log_ = nullptr;
  Metric& count_;
  std::function<void(Wire&)> then_;
  std::size_t size_ = std::max(1, 2);
};
"""


def findings(members):
    return [finding for _, finding in class_sizes.too_large(f"class Big {{ {members} }};")]


class ClassSizes(unittest.TestCase):
    def test_counts_functions_and_borrowed_objects(self):
        sizes = [(one.name, one.functions, one.collaborators) for one in class_sizes.sizes(HEADER)]
        self.assertEqual(sizes, [("Flow", 4, 3), ("Entry", 1, 1)])

    def test_accepts_a_class_at_the_limits(self):
        self.assertEqual(findings("void f();" * 40 + "Wire& wire;" * 12), [])

    def test_finds_a_class_beyond_them(self):
        self.assertEqual(findings("void f();" * 41 + "Wire& wire;" * 13),
                         ["Big has 41 functions, more than 40",
                          "Big has 13 collaborators, more than 12"])


if __name__ == "__main__":
    unittest.main()
