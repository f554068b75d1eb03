// Runs the tests of a room with a fault planted in the library (base/plants.h): NAME_planted --plant PLANT.
// base/plant_table.inc names the test that must fail then.
#include <gtest/gtest.h>

#include <cstdio>
#include <string_view>

#include "tools/simulation/plants.h"

int main(int argc, char** argv) {
  testing::InitGoogleTest(&argc, argv);
  if (argc == 3 && std::string_view(argv[1]) == "--plant") {
    const ringkv::Status sown = ringkv::simulation::sow(argv[2]);
    if (!sown.ok()) {
      std::fprintf(stderr, "%s\n", sown.message().c_str());
      return 2;
    }
  } else if (argc != 1) {
    std::fprintf(stderr, "usage: %s [--plant PLANT] [--gtest_filter=…]\n", argv[0]);
    return 2;
  }
  return RUN_ALL_TESTS();
}
