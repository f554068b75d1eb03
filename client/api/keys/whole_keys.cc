#include "ringkv/whole_keys.h"

#include <algorithm>
#include <future>
#include <iterator>
#include <span>
#include <utility>

#include "base/requests/admin_requests.h"
#include "base/requests/client_message.h"
#include "base/requests/revision_context.h"
#include "base/requests/whole_key_codec.h"
#include "base/text.h"
#include "client/api/calls/reply_result.h"
#include "client/api/calls/request_timeout.h"

namespace ringkv {
namespace {

ClientRequest export_request(const ExportOptions& options) {
  return {ClientScan{options.bucket, options.prefix, options.after, options.limit, options.values,
                     ExportRange{.first_token = options.first_token,
                                 .last_token = options.last_token,
                                 .all_acknowledged = options.all_acknowledged,
                                 .first_key = options.first_key,
                                 .cut = options.cut.number,
                                 .keeper = options.cut.keeper,
                                 .salvage = options.salvage}},
          timeout_from(options.timeout)};
}

// A node applies `first_key` only to an ordered bucket.
Result<ExportPage> export_page_from(ClientReply reply, const ExportOptions& options) {
  const Result<EncodedExport> encoded = result_from<EncodedExport>(std::move(reply));
  if (!encoded.ok()) return encoded.status();
  Result<ExportPage> page = decode_export_page(encoded->bytes);
  if (!page.ok()) return page;
  std::erase_if(page->keys, [&](const ExportedKey& exported) {
    return exported.token == options.first_token && exported.whole.key < options.first_key;
  });
  return page;
}

}  // namespace

SurveyedClock::SurveyedClock()
    : start_ms_(static_cast<uint64_t>(std::chrono::system_clock::now().time_since_epoch() /
                                      std::chrono::milliseconds(1))) {}

SurveyedClock::SurveyedClock(const Survey& survey) : SurveyedClock() {
  if (survey.now_ms != 0) start_ms_ = survey.now_ms;
}

uint64_t SurveyedClock::now_ms() const {
  return start_ms_ +
         static_cast<uint64_t>((std::chrono::steady_clock::now() - start_) / std::chrono::milliseconds(1));
}

struct WholeKeys::ImportRun {
  Store& store;
  WholeKey whole;
  ImportOptions options;
  Store::Callback<PutReceipt> done;
  size_t sent = 0;                        // siblings of a string, or entries of a hash or set
  std::optional<uint64_t> revision = {};  // that the last step has left; only in a consistent bucket
  bool is_unconfirmed = false;            // Only the first step reads, so only its receipt can say that.

  bool has_more() const {
    return sent < (whole.type == ValueType::kString ? whole.siblings.size() : whole.entries.size());
  }

  std::string take_siblings() {
    WholeKey step;
    for (size_t bytes = 0; has_more(); ++sent) {
      bytes += whole.siblings[sent].value.size();
      if (bytes > kValueBytesMax) break;
      step.siblings.push_back(std::move(whole.siblings[sent]));
    }
    return encode_import(step);
  }

  std::string take_entries() {
    const std::span<ValueEntry> left = std::span(whole.entries).subspan(sent);
    const std::span<ValueEntry> part = left.first(entries_of_first_part(left));
    const WholeKey step{
        .siblings = whole.siblings,
        .type = whole.type,
        .entries = {std::make_move_iterator(part.begin()), std::make_move_iterator(part.end())}};
    sent += part.size();
    return part.size() == whole.entries.size() ? encode_import(step) : encode_part_of_import(step);
  }
};

Result<ExportPage> WholeKeys::export_page(const ExportOptions& options) {
  return export_page_from(
      await_reply(store_, [&](auto done) { store_.submit(export_request(options), std::move(done)); }),
      options);
}

void WholeKeys::export_page(const ExportOptions& options, Store::Callback<ExportPage> done) {
  store_.submit(export_request(options), [done = std::move(done), options](ClientReply reply) {
    done(export_page_from(std::move(reply), options));
  });
}

Result<PutReceipt> WholeKeys::import_key(WholeKey whole, const ImportOptions& options) {
  if (Status status = check_may_wait_for(store_); !status.ok()) return status;
  std::promise<Result<PutReceipt>> imported;
  import_key(std::move(whole), options,
             [&imported](Result<PutReceipt> receipt) { imported.set_value(std::move(receipt)); });
  return imported.get_future().get();
}

void WholeKeys::import_key(WholeKey whole, const ImportOptions& options, Store::Callback<PutReceipt> done) {
  if (Status status = check_import(whole); !status.ok()) return done(std::move(status));
  import_next(std::make_shared<ImportRun>(ImportRun{store_, std::move(whole), options, std::move(done)}));
}

// One step carries as many siblings or entries as fit. The first step replaces, and the others add.
// In a consistent bucket every step replaces, and an empty context would demand an absent key.
void WholeKeys::import_next(const std::shared_ptr<ImportRun>& run) {
  const bool is_first = run->sent == 0;
  ClientPut put{.bucket = run->options.bucket,
                .key = run->whole.key,
                .change = EncodedImport{run->whole.type == ValueType::kString ? run->take_siblings()
                                                                              : run->take_entries()},
                .w = run->options.w,
                .durability = Durability::kSynced,
                .primary = true,
                .read_first = is_first,
                .ignore_size_limit = run->options.ignore_size_limit};
  if (is_first) put.if_revision = run->options.if_revision;
  if (!is_first && run->options.if_revision) put.if_revision = run->revision;
  if (!is_first && !run->revision) put.context = "";
  run->store.submit({std::move(put), timeout_from(run->options.timeout)}, [run, is_first](ClientReply reply) {
    if (auto* receipt = std::get_if<PutReceipt>(&reply.body)) {
      run->revision = revision_in(receipt->context.bytes());
      if (is_first) run->is_unconfirmed = receipt->unconfirmed;
      receipt->unconfirmed = run->is_unconfirmed;
    }
    if (reply.status.ok() && run->has_more()) return import_next(run);
    if (reply.status.ok() || is_first) return run->done(result_from<PutReceipt>(std::move(reply)));
    run->done(unknown_outcome(cat("key ", display_key(run->whole.key), " has only some of its ",
                                  run->whole.type == ValueType::kString ? "siblings" : "entries",
                                  "; import it again (", reply.status.message(), ")")));
  });
}

Result<Survey> WholeKeys::survey(const SurveyOptions& options) {
  const ClientSurvey request{.node = options.node,
                             .bucket = options.all_buckets ? "" : options.bucket,
                             .all_buckets = options.all_buckets};
  ClientReply reply = await_reply(
      store_, [&](auto done) { store_.submit({request, timeout_from(options.timeout)}, std::move(done)); });
  return result_from<Survey>(std::move(reply));
}

Status WholeKeys::note_backup(uint64_t started_at_ms, std::chrono::milliseconds timeout) {
  const ClientSurvey request{.finished_backup_ms = std::max<uint64_t>(started_at_ms, 1)};
  return await_reply(store_,
                     [&](auto done) { store_.submit({request, timeout_from(timeout)}, std::move(done)); })
      .status;
}

}  // namespace ringkv
