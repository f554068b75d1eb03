#include "backup/compared_copy.h"

#include <algorithm>
#include <bit>
#include <memory>
#include <span>
#include <utility>

namespace ringkv::backup {
namespace {

using Mode = ScanSelection::Mode;

constexpr size_t kTokensOfExport = 128;

// Returns the highest bit in which two tokens differ. A leaf ends where that bit is high.
Token gap_between(Token one, Token other) { return std::bit_floor(one ^ other); }

// An owner must read a leaf that is split between two comparisons. So a full list is cut at the widest
// boundary in its second half. Returns how many fingerprints lie before that boundary.
size_t before_widest_boundary(const std::vector<TokenFingerprint>& known) {
  size_t best = known.size() / 2;
  for (size_t i = best; i < known.size(); ++i) {
    if (gap_between(known[i - 1].token, known[i].token) >
        gap_between(known[best - 1].token, known[best].token))
      best = i;
  }
  return best;
}

class ComparedCopy {
 public:
  ComparedCopy(PageReader& pages, const CopyPlan& plan, SliceMerge& merge)
      : pages_(pages), plan_(plan), merge_(merge) {}

  Result<Slice> run() {
    const Status status =
        plan_.is_full() ? copy_keys(first_, last_, select(Mode::kRange, {})) : copy_changes();
    if (!status.ok()) return status;
    return plan_.is_full() || has_changes_ ? merge_.finish() : merge_.finish_unchanged();
  }

 private:
  SharedSelection select(Mode mode, std::vector<TokenFingerprint> listed) const {
    return std::make_shared<const ScanSelection>(
        ScanSelection{mode, plan_.all_buckets, plan_.epoch, std::move(listed)});
  }

  ExportOptions request_for(Token first, Token last) const {
    return {
        .bucket = plan_.all_buckets ? "" : plan_.buckets.front(), .first_token = first, .last_token = last};
  }

  // This reader skips the values. It runs ahead of the merge by at most one comparison.
  Status copy_changes() {
    SliceReader heads(plan_.parent, merge_.slice());
    std::vector<TokenFingerprint> known;
    Token from = first_;
    while (const LineHead* head = heads.next()) {
      if (Status status = pages_.check(); !status.ok()) return status;
      plan_.rules.add_line(head->position.token, head->position.bucket, head->hash, known);
      if (known.size() < kListedTokensMax) continue;
      const auto end = known.begin() + static_cast<std::ptrdiff_t>(before_widest_boundary(known));
      const Token next = end->token & ~(gap_between((end - 1)->token, end->token) - 1);
      if (Status status = compare(from, next - 1, {known.begin(), end}); !status.ok()) return status;
      known.erase(known.begin(), end);
      from = next;
    }
    return heads.status().ok() ? compare(from, last_, std::move(known)) : heads.status();
  }

  // The comparisons of a slice continue each other, so the audit log gets one line for all of them.
  Status compare(Token from, Token last, std::vector<TokenFingerprint> known) {
    const SharedSelection selection = select(Mode::kComparison, std::move(known));
    ExportOptions request = request_for(first_, last);
    if (from != first_) request.after = cursor_at(from);
    do {
      Result<SelectedPage> page = pages_.read(request, selection);
      if (!page.ok()) return page.status();
      for (std::span<const Token> left = page->changed; !left.empty();) {
        const size_t count = std::min(left.size(), kTokensOfExport);
        if (Status status = copy_tokens(left.first(count)); !status.ok()) return status;
        left = left.subspan(count);
      }
      request.after = std::move(page->after);
    } while (!request.after.empty());
    return {};
  }

  Status copy_tokens(std::span<const Token> tokens) {
    has_changes_ = true;
    std::vector<TokenFingerprint> listed;
    for (const Token token : tokens) listed.push_back({token});
    unfinished_ = tokens;
    Status status = copy_keys(tokens.front(), tokens.back(), select(Mode::kTokens, std::move(listed)));
    while (status.ok() && !unfinished_.empty()) status = finish_token();
    return status;
  }

  // The lines of this token that the export hasn't returned are gone.
  Status finish_token() {
    const Token token = unfinished_.front();
    unfinished_ = unfinished_.subspan(1);
    const Status status = merge_.keep_before(token);
    return status.ok() ? merge_.remove_up_to(token) : status;
  }

  Status copy_keys(Token first, Token last, const SharedSelection& selection) {
    ExportOptions request = request_for(first, last);
    do {
      request.limit = page_keys_;
      Result<SelectedPage> page = pages_.read(request, selection);
      if (!page.ok()) return page.status();
      size_t bytes = 0;
      for (size_t i = 0; i < page->keys.size(); ++i) {
        bytes += bytes_of(page->keys[i]);
        if (Status status = take(std::move(page->buckets[i]), std::move(page->keys[i])); !status.ok())
          return status;
      }
      if (bytes > 0) page_keys_ = page_keys_after(page->keys.size(), bytes);
      request.after = std::move(page->after);
    } while (!request.after.empty());
    return {};
  }

  Status take(std::string bucket, ExportedKey exported) {
    // The export also meets the buckets that the backup leaves out. Without a moment, it can meet one that
    // was created after the backup began.
    if (!std::binary_search(plan_.buckets.begin(), plan_.buckets.end(), bucket)) return {};
    while (!unfinished_.empty() && unfinished_.front() < exported.token) {
      if (Status status = finish_token(); !status.ok()) return status;
    }
    if (Status status = merge_.keep_before(exported.token); !status.ok()) return status;
    LineHead head{{exported.token, std::move(bucket), exported.whole.key}, std::move(exported.hash)};
    return merge_.take({std::move(head), std::move(exported.whole)});
  }

  PageReader& pages_;
  const CopyPlan& plan_;
  SliceMerge& merge_;
  const Token first_ = first_token_of_slice(merge_.slice());
  const Token last_ = last_token_of_slice(merge_.slice());
  std::span<const Token> unfinished_;  // the changed tokens of the export that is under way
  uint32_t page_keys_ = kFirstPageKeys;
  bool has_changes_ = false;
};

}  // namespace

// An export of no tokens needs no owner.
Result<bool> serves_fingerprints(Store& store, const BackupOptions& options) {
  const auto nothing = std::make_shared<const ScanSelection>(ScanSelection{Mode::kTokens, true});
  const Status status = PageReader(store, options).read({.last_token = 0}, nothing).status();
  if (status.ok() || status.code() == StatusCode::kForbidden) return status.ok();
  return status;
}

Result<Slice> copy_by_fingerprints(PageReader& pages, const CopyPlan& plan, SliceMerge& merge) {
  return ComparedCopy(pages, plan, merge).run();
}

}  // namespace ringkv::backup
