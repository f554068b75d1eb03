// Checks the Options about TLS, join tokens and the audit log. All errors are INVALID_ARGUMENT.
#pragma once

#include <cstddef>

#include "ringkv/options.h"
#include "ringkv/status.h"

namespace ringkv {

inline constexpr size_t kTlsSansMax = 100;

bool uses_own_pki(const Options& options);
// True for `tls` and for the options that imply it.
bool asks_for_tls(const Options& options);

// Checks the rules that apply at every start.
Status check_security_options(const Options& options);
// Checks the additional rules that apply while the node belongs to no cluster.
Status check_security_of_first_start(const Options& options);

}  // namespace ringkv
