// The amount of work in one step of a walk over stored data. TransferPace turns it into a cost.
#pragma once

#include <cstdint>

namespace ringkv {

struct DiskWork {
  uint64_t seeks = 0;
  uint64_t records = 0;  // that are read in order
  uint64_t bytes = 0;    // that are read
  uint64_t writes = 0;

  DiskWork& operator+=(const DiskWork& other) {
    seeks += other.seeks;
    records += other.records;
    bytes += other.bytes;
    writes += other.writes;
    return *this;
  }
  friend bool operator==(const DiskWork&, const DiskWork&) = default;
};

}  // namespace ringkv
