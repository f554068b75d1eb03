#include "tools/kvctl/files/dump_pages.h"

#include <utility>

#include "tools/kvctl/files/preflight.h"
#include "util/request_retry.h"

namespace ringkv::tools {

DumpPages::DumpPages(Store& store, const BulkJob& job, const DumpVerb& verb)
    : store_(store), job_(job), verb_(verb), options_(job.export_options()) {
  options_.prefix = verb.prefix;
  options_.salvage = verb.salvage;
  if (verb.salvage) options_.all_acknowledged = false;
}

Status DumpPages::begin() {
  if (verb_.salvage) return {};
  Result<ReadGaps> gaps = job_.await_hints(announced_hint_wait());
  if (!gaps.ok()) return gaps.status();
  gaps_ = *std::move(gaps);
  if (!wants_moment()) return {};
  Result<std::unique_ptr<Cut>> cut = Cut::take(store_, options_.timeout);
  if (!cut.ok()) return give_up_moment(cut.status());
  cut_ = *std::move(cut);
  gaps_ = job_.gaps_of(*cut_);
  return {};
}

Result<ExportPage> DumpPages::page_after(const std::string& after) {
  Result<ExportPage> page = read_patiently(after);
  if (!page.ok() && cut_) {
    if (Status status = give_up_moment(page.status()); !status.ok()) return status;
    page = read_patiently(after);
  }
  if (!page.ok()) return page;
  if (!page->after.empty()) ask_for_page(page->after);
  if (!verb_.salvage) {
    job_.note_page(*page, gaps_);
  } else if (gaps_.warnings.empty() && !page->degraded.empty()) {
    gaps_.warnings.push_back("this dump may lack writes: " + page->degraded);
  }
  return page;
}

// A cut keeps its bucket even after a drop.
Status DumpPages::finish() const { return cut_ ? Status() : job_.check_bucket(); }

bool DumpPages::wants_moment() const {
  if (verb_.moment == DumpMoment::kIfConsistent) return job_.is_consistent();
  return verb_.moment == DumpMoment::kRequire;
}

Status DumpPages::give_up_moment(const Status& why) {
  if (verb_.moment == DumpMoment::kRequire)
    return why.with_message("can't dump one moment: " + why.message());
  cut_.reset();
  gaps_.warnings.push_back("this dump is not of one moment, so it may hold a part of an atomic write: " +
                           why.message() + "; use --moment if such a dump should fail");
  return {};
}

Result<ExportPage> DumpPages::read_patiently(const std::string& after) {
  // Before the first page there is no work to lose, so a cluster that can't be dumped is reported at once.
  const RetryRule rule = after.empty() ? RetryRule{.tries_min = 1} : RetryRule::for_timeout(options_.timeout);
  return with_retries(rule, [&] {
    if (!next_page_.valid()) ask_for_page(after);
    return next_page_.get();
  });
}

void DumpPages::ask_for_page(const std::string& after) {
  const auto answer = std::make_shared<std::promise<Result<ExportPage>>>();
  next_page_ = answer->get_future();
  options_.after = after;
  options_.cut = cut_ ? cut_->id() : CutId();
  WholeKeys(store_).export_page(options_,
                                [answer](Result<ExportPage> page) { answer->set_value(std::move(page)); });
}

}  // namespace ringkv::tools
