#include <algorithm>
#include <cmath>
#include <future>
#include <memory>
#include <optional>
#include <utility>

#include "ringkv/cut.h"
#include "ringkv/token.h"
#include "ringkv/whole_keys.h"
#include "tools/formats/gzip.h"
#include "tools/formats/key_writer.h"
#include "tools/kvctl/files/dump.h"
#include "tools/kvctl/files/dump_omissions.h"
#include "tools/kvctl/files/preflight.h"
#include "tools/kvctl/progress.h"
#include "tools/kvctl/standard_output.h"
#include "util/request_retry.h"

namespace ringkv::tools {
namespace {

class StandardOutputSink final : public Sink {
 public:
  Status write(std::string_view bytes) override {
    write_out(bytes);
    return {};
  }
  Status finish() override {
    flush_out();
    return {};
  }
};

Result<std::unique_ptr<Sink>> open_dump_output(const std::string& path) {
  if (path.empty()) return std::unique_ptr<Sink>(std::make_unique<StandardOutputSink>());
  Result<std::unique_ptr<Sink>> file = replacing_file(path);
  if (!file.ok() || !has_gzip_extension(path)) return file;
  return gzipped(*std::move(file));
}

// Reads a bucket page by page. A node of release 0.1.0 can't export keys, so it is asked to scan.
class DumpPages {
 public:
  DumpPages(Session& session, const DumpVerb& verb)
      : store_(session.store()), scan_(session.scan_options()), salvages_(verb.salvage) {
    scan_.prefix = verb.prefix;
    scan_.values = true;
  }

  // From now on, all pages are of one moment.
  Status take_cut() {
    Result<std::unique_ptr<Cut>> cut = Cut::take(store_, scan_.timeout);
    if (!cut.ok()) return cut.status().with_message("can't dump one moment: " + cut.status().message());
    cut_ = *std::move(cut);
    for (const SurveyedMember& member : cut_->survey().members) {
      if (member.up && member.hints_for == 0) continue;
      complain("warning: " + member.name + (member.up ? " was waiting for hints at" : " missed") +
               " the moment, so this dump may lack writes unless its bucket is consistent");
    }
    return {};
  }

  // `after` is empty at first, and then that of the last page. The next page is fetched ahead.
  Result<ExportPage> page_after(const std::string& after) {
    // Before the first page there is no work to lose, so a cluster that can't be dumped is reported at once.
    const RetryRule rule = after.empty() ? RetryRule{.tries_min = 1} : RetryRule::for_timeout(scan_.timeout);
    if (!scans_) {
      Result<ExportPage> page = with_retries(rule, [&] {
        if (!next_page_.valid()) ask_for_page(after);
        return next_page_.get();
      });
      if (page.ok() && !page->after.empty()) ask_for_page(page->after);
      if (page.ok() && degraded_.empty()) degraded_ = page->degraded;
      // The scan repeats any other INVALID_ARGUMENT, such as that for a missing bucket.
      if (page.status().code() != StatusCode::kInvalidArgument || !after.empty() || cut_) return page;
      scans_ = true;
    }
    scan_.after = after;
    Result<ScanPage> scanned = with_retries(rule, [this] { return store_.scan(scan_); });
    if (!scanned.ok()) return scanned.status();
    ExportPage page;
    page.after = scanned->after;
    // Such a node has no ordered buckets, so the tokens need no separator.
    for (ScanEntry& entry : scanned->entries) {
      const uint64_t token = token_of_key(entry.key, scan_.bucket);
      page.keys.push_back({token, "", whole_key_from(std::move(entry))});
    }
    return page;
  }

  bool lacks_expiry() const { return scans_; }
  // Why the first degraded page was degraded. It is empty if none was.
  const std::string& degraded() const { return degraded_; }

 private:
  void ask_for_page(const std::string& after) {
    const auto answer = std::make_shared<std::promise<Result<ExportPage>>>();
    next_page_ = answer->get_future();
    WholeKeys(store_).export_page({.bucket = scan_.bucket,
                                   .prefix = scan_.prefix,
                                   .after = after,
                                   .timeout = scan_.timeout,
                                   .allow_ordered = true,
                                   .cut = cut_ ? cut_->id() : CutId(),
                                   .salvage = salvages_},
                                  [answer](Result<ExportPage> page) { answer->set_value(std::move(page)); });
  }

  static WholeKey whole_key_from(ScanEntry entry) {
    WholeKey whole{.key = std::move(entry.key), .type = entry.type, .entries = std::move(entry.entries)};
    for (std::string& value : entry.values) whole.siblings.push_back({std::move(value)});
    return whole;
  }

  Store& store_;
  ScanOptions scan_;
  const bool salvages_;
  std::unique_ptr<Cut> cut_;
  std::future<Result<ExportPage>> next_page_;
  std::string degraded_;
  bool scans_ = false;
};

// A get shows equal siblings as one value, which lasts as long as any of them. A dump does the same.
void merge_equal_siblings(std::vector<Sibling>& siblings) {
  if (siblings.size() < 2) return;
  std::vector<Sibling> distinct;
  for (Sibling& sibling : siblings) {
    const auto equal = std::find_if(distinct.begin(), distinct.end(),
                                    [&sibling](const Sibling& one) { return one.value == sibling.value; });
    if (equal != distinct.end()) {
      if (sibling.expires_at_ms != 0 &&
          (equal->expires_at_ms == 0 || equal->expires_at_ms > sibling.expires_at_ms))
        sibling.expires_at_ms = equal->expires_at_ms;
      distinct.erase(equal);
    }
    distinct.push_back(std::move(sibling));
  }
  siblings = std::move(distinct);
}

Status write_all_keys(DumpPages& pages, KeyWriter& writer, Progress& progress) {
  std::string after;
  std::optional<double> share_done;
  std::optional<uint64_t> first_token;
  do {
    Result<ExportPage> page = pages.page_after(after);
    if (!page.ok()) return page.status();
    for (ExportedKey& key : page->keys) {
      // Keys come in the order of their tokens. The dump of one group has only one token, and shows no share.
      if (!first_token) first_token = key.token;
      if (key.token != first_token) share_done = std::ldexp(static_cast<double>(key.token), -64);
      if (key.whole.siblings.empty()) continue;  // deleted since its key was found
      merge_equal_siblings(key.whole.siblings);
      if (Status status = writer.add(key.whole); !status.ok()) return status;
    }
    progress.update(progress.summary({writer.keys(), writer.bytes()}), share_done);
    after = page->after;
  } while (!after.empty());
  return writer.finish();
}

bool bucket_has_ttl(Session& session) {
  const Result<Survey> survey = survey_of_bucket(session);
  return survey.ok() &&
         std::any_of(survey->buckets.begin(), survey->buckets.end(), [&](const SurveyedBucket& one) {
           return one.settings.name == session.target().bucket && one.settings.ttl_ms != 0;
         });
}

}  // namespace

int run_dump(Session& session, const DumpVerb& verb) {
  if (verb.salvage) {
    complain(
        "warning: with --r 1, this dump may lack acknowledged writes, hold deleted keys, and show a part of "
        "an atomic write");
  } else if (!verb.moment) {
    if (Status status = warn_of_hints(session, "this dump may lack puts and deletes"); !status.ok())
      return fail(status);
  }
  const Result<std::vector<BucketInfo>> buckets = visible_buckets(session);
  if (!buckets.ok()) return fail(buckets.status());
  const Result<std::unique_ptr<Sink>> out = open_dump_output(verb.out);
  if (!out.ok()) return fail(out.status());
  DumpPages pages(session, verb);
  if (Status status = verb.moment ? pages.take_cut() : Status(); !status.ok()) return fail(status);
  KeyWriter writer(**out, verb.write);
  Progress progress("dumped");
  if (bucket_has_ttl(session)) writer.mark_permanent_keys();
  const Status status = write_all_keys(pages, writer, progress);
  flush_out();
  progress.clear();
  if (!status.ok()) return fail(status);
  complain("dumped " + progress.summary({writer.keys(), writer.bytes()}));
  for (const std::string& warning : writer.warnings()) complain("warning: " + warning);
  for (const std::string& omission : dump_omissions(*buckets, session.target().bucket))
    complain("warning: " + omission);
  if (!pages.degraded().empty()) complain("warning: this dump may lack writes: " + pages.degraded());
  if (pages.lacks_expiry()) complain("note: the node runs release 0.1.0, so this dump has no expiry times");
  return kDone;
}

}  // namespace ringkv::tools
