#include <algorithm>
#include <cmath>
#include <memory>
#include <optional>
#include <utility>

#include "tools/formats/gzip.h"
#include "tools/formats/key_writer.h"
#include "tools/kvctl/files/dump.h"
#include "tools/kvctl/files/dump_omissions.h"
#include "tools/kvctl/files/dump_pages.h"
#include "tools/kvctl/files/preflight.h"
#include "tools/kvctl/progress.h"
#include "tools/kvctl/standard_output.h"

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
  if (Status status = pages.finish(); !status.ok()) return status;
  return writer.finish();
}

}  // namespace

int run_dump(Session& session, const DumpVerb& verb) {
  if (verb.salvage) {
    complain(
        "warning: with --r 1, this dump may lack acknowledged writes, hold deleted keys, and show a part of "
        "an atomic write");
  }
  const Result<BulkJob> job = begin_job(session);
  if (!job.ok()) return fail(job.status());
  const Result<std::vector<BucketInfo>> buckets = visible_buckets(session);
  if (!buckets.ok()) return fail(buckets.status());
  const Result<std::unique_ptr<Sink>> out = open_dump_output(verb.out);
  if (!out.ok()) return fail(out.status());
  DumpPages pages(session.store(), *job, verb);
  if (Status status = pages.begin(); !status.ok()) return fail(status);
  KeyWriter writer(**out, verb.write);
  Progress progress("dumped");
  if (job->bucket().settings.ttl_ms != 0) writer.mark_permanent_keys();
  const Status status = write_all_keys(pages, writer, progress);
  flush_out();
  progress.clear();
  if (!status.ok()) return fail(status);
  complain("dumped " + progress.summary({writer.keys(), writer.bytes()}));
  for (const std::string& warning : writer.warnings()) complain("warning: " + warning);
  for (const std::string& omission : dump_omissions(*buckets, session.target().bucket))
    complain("warning: " + omission);
  return end_with_gaps(pages.gaps(), "this dump may lack acknowledged puts and deletes", verb.strict);
}

}  // namespace ringkv::tools
