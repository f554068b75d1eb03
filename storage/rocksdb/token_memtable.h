// A memtable for keys that begin with a token. Tokens are uniform, so an index by their first bits leads to a
// short list, and an insert needs a few comparisons instead of some twenty. Other keys are
// ordered correctly too.
#pragma once

#include <rocksdb/memtablerep.h>

#include <cstdint>
#include <memory>

namespace ringkv {

// The family must use the bytewise comparator, and the database must not insert concurrently.
std::shared_ptr<rocksdb::MemTableRepFactory> token_memtable_factory(uint64_t memtable_bytes);

}  // namespace ringkv
