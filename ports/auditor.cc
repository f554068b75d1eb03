#include "ports/auditor.h"

#include <chrono>

#include "base/security/redaction.h"
#include "base/text.h"
#include "ringkv/json.h"

namespace ringkv {
namespace {

constexpr Duration kRefusalLinePause = std::chrono::seconds(1);
constexpr Duration kDumpLinePause = std::chrono::minutes(1);

std::string audited_host(const AuditEvent& event) { return event.from.substr(0, event.from.rfind(':')); }

// A byte outside printable ASCII becomes the text \xHH, so that no key is lost or changed on its way to JSON.
void append_audit_field(std::string_view name, std::string_view value, std::string& line) {
  line += cat(line.empty() ? "{\"" : ",\"", name, "\":\"");
  for (const char byte : without_tokens(std::string(value.substr(0, Auditor::kFieldBytesMax)))) {
    if (byte < ' ' || byte > '~') {
      line += '\\' + escaped({&byte, 1});
      continue;
    }
    if (byte == '"' || byte == '\\') line += '\\';
    line += byte;
  }
  line += value.size() > Auditor::kFieldBytesMax ? "...\"" : "\"";
}

}  // namespace

void Auditor::record(AuditEvent event, std::string_view detail) {
  if (event.is_refusal) return record_refusal(std::move(event));
  if (event.action != "dump") return write(event, detail, 0);
  const std::string name =
      cat(event.who, "\n", audited_host(event), "\n", event.door, "\n", event.outcome, "\n", event.target);
  if (dumps_.size() >= kDumpsMax && !dumps_.contains(name)) return write(event, {}, 0);
  record_repeatable(dumps_, name, kDumpLinePause, std::move(event));
}

void Auditor::record_refusal(AuditEvent event) {
  if (const auto count = refusals_.find(event.door); count != refusals_.end()) ++count->second;
  std::string host = audited_host(event);
  if (repeats_.size() >= kHostsMax && !repeats_.contains(host)) host = "other hosts";
  record_repeatable(repeats_, host, kRefusalLinePause, std::move(event));
}

void Auditor::record_repeatable(RepeatsByName& all, const std::string& name, Duration pause,
                                AuditEvent event) {
  const auto [at, is_first] = all.try_emplace(name, Repeats{clock_.now() + pause});
  if (is_first) return write(event, {}, 0);
  ++at->second.count;
  at->second.latest = std::move(event);
}

void Auditor::write_repeats(RepeatsByName& all, Duration pause, Time now) {
  for (auto at = all.begin(); at != all.end();) {
    Repeats& repeats = at->second;
    if (now >= repeats.next_line_at) {
      if (repeats.count == 0) {
        at = all.erase(at);
        continue;
      }
      write(repeats.latest, {}, repeats.count);
      repeats = {now + pause};
    }
    ++at;
  }
}

void Auditor::on_tick(Time now) {
  write_repeats(repeats_, kRefusalLinePause, now);
  write_repeats(dumps_, kDumpLinePause, now);
}

void Auditor::flush() {
  for (RepeatsByName* all : {&repeats_, &dumps_}) {
    for (const auto& [name, repeats] : std::exchange(*all, {})) {
      if (repeats.count > 0) write(repeats.latest, {}, repeats.count);
    }
  }
}

void Auditor::write(const AuditEvent& event, std::string_view detail, uint64_t count) const {
  if (!write_) return;
  std::string line;
  append_audit_field("time", utc_text(clock_.wall_now() / 1000), line);
  append_audit_field("node", node_, line);
  append_audit_field("who", event.who, line);
  append_audit_field("from", event.from, line);
  append_audit_field("door", event.door, line);
  append_audit_field("action", event.action, line);
  append_audit_field("target", event.target, line);
  append_audit_field("outcome", event.outcome, line);
  if (!detail.empty()) append_audit_field("detail", detail, line);
  if (count > 0) line += cat(",\"count\":", count);
  write_(line + '}');
}

void Auditor::add_to(Metrics& metrics) const {
  for (const auto& [door, count] : refusals_) {
    metrics
        .counter("ringkv_auth_failures_total", count,
                 "Logins and requests that were refused for lack of TLS, a key, a token or a role.")
        .labels = {{"door", door}};
  }
}

}  // namespace ringkv
