// model_check_store: the traces of the model checker, played to a single node with its store.
#include "tests/model/seeds_check.h"

int main(int count, char** values) {
  return godwit::model::check_seeds(
      count, values,
      {.name = "model_check_store",
       .about = "What clients do at a node with a store, and what a reference broker foretells",
       .under = godwit::model::Under::kNodeWithStore});
}
