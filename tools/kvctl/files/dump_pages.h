// Reads the bucket of a dump page by page, from a cut or from the live cluster.
#pragma once

#include <future>
#include <memory>
#include <string>

#include "ringkv/bulk_job.h"
#include "ringkv/cut.h"
#include "tools/kvctl/files/dump.h"

namespace ringkv::tools {

class DumpPages {
 public:
  DumpPages(Store& store, const BulkJob& job, const DumpVerb& verb);

  // Waits for hints, and takes the cut if the dump wants one.
  Status begin();

  // `after` is empty at first, and then that of the last page. The next page is fetched ahead.
  Result<ExportPage> page_after(const std::string& after);

  // Fails if the pages may come from two buckets of the same name.
  Status finish() const;

  const ReadGaps& gaps() const { return gaps_; }

 private:
  bool wants_moment() const;
  // Goes on with live reads, unless the dump requires a moment.
  Status give_up_moment(const Status& why);
  Result<ExportPage> read_patiently(const std::string& after);
  void ask_for_page(const std::string& after);

  Store& store_;
  const BulkJob& job_;
  const DumpVerb& verb_;
  ExportOptions options_;

  std::unique_ptr<Cut> cut_;
  std::future<Result<ExportPage>> next_page_;
  ReadGaps gaps_;
};

}  // namespace ringkv::tools
