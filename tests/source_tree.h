// For tests that read files of the checkout. tests/CMakeLists.txt writes the definition.
#pragma once

namespace ringkv {

// Returns the absolute path of the checkout that this test was built from.
const char* source_tree();

}  // namespace ringkv
