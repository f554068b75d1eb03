// Counts the rows of a load that the bucket's indexes will skip, by the rules that the nodes apply.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "ringkv/admin_reports.h"
#include "tools/formats/row.h"

namespace ringkv::tools {

class IndexFit {
 public:
  // Tables with semicolons come from countries where a point separates thousands.
  IndexFit(const BucketInfo& bucket, bool has_semicolons);
  ~IndexFit();
  IndexFit(const IndexFit&) = delete;
  IndexFit& operator=(const IndexFit&) = delete;

  void add(const LoadEntry& entry, const LineRange& lines);
  std::vector<std::string> warnings() const;

 private:
  struct Counts;

  const std::unique_ptr<Counts> counts_;
};

}  // namespace ringkv::tools
