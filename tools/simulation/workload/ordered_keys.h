// The keys of the ordered bucket, and random ranges over them.
#pragma once

#include <string>
#include <vector>

#include "base/environment/random.h"
#include "base/requests/data_requests.h"

namespace ringkv::simulation {

// Two groups are larger than a page and than a window of anti-entropy. The name of one group begins with that
// of another, and one key has no separator.
std::vector<std::string> ordered_keys();

// One scan for each group, which reads all of it in one page.
std::vector<ClientScan> whole_groups();

// A range with or without each bound, in either direction. Most have pages of 3 keys and ask for values.
ClientScan any_range(Random& random);

// A forward range over at most three keys, so that it is often empty.
ClientScan any_narrow_range(Random& random);

}  // namespace ringkv::simulation
