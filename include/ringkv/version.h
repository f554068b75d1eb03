// Which ringkv this is.
#pragma once

#pragma GCC visibility push(default)
namespace ringkv {

const char* version();  // such as "0.9.0"
const char* commit();   // the commit it was built from, or "unknown"

}  // namespace ringkv
#pragma GCC visibility pop
