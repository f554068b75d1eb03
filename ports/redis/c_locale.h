// The C locale. A program that embeds a node may have chosen one with a decimal comma or another order of
// letters, and the results of commands and scripts must not depend on that.
#pragma once

#include <clocale>

#include "base/check.h"

namespace ringkv {

inline locale_t c_locale() {
  static auto* const kLocale = newlocale(LC_ALL_MASK, "C", nullptr);
  CHECK(kLocale != nullptr);
  return kLocale;
}

// The calling thread uses the C locale while this object lives.
class CLocaleScope {
 public:
  CLocaleScope() = default;
  ~CLocaleScope() { uselocale(before_); }
  CLocaleScope(const CLocaleScope&) = delete;
  CLocaleScope& operator=(const CLocaleScope&) = delete;

 private:
  locale_t before_ = uselocale(c_locale());
};

}  // namespace ringkv
