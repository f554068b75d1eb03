#include <fstream>
#include <iostream>
#include <istream>

#include "ringkv/json.h"
#include "ringkv/text.h"
#include "tools/common/standard_descriptors.h"
#include "tools/kvctl/standard_output.h"
#include "tools/kvctl/update_options.h"
#include "tools/kvctl/verbs.h"

namespace ringkv::tools {
namespace {

// A value from a stream, of which never more is read than could be stored.
Result<std::string> value_from(std::istream& in, const std::string& name) {
  std::string value(kValueBytesMax + 1, '\0');
  in.read(value.data(), static_cast<std::streamsize>(value.size()));
  if (reading_failed(in)) return invalid_argument(name + ": can't be read");
  value.resize(static_cast<size_t>(in.gcount()));
  if (value.size() > kValueBytesMax)
    return too_large(name + ": a value has at most " + human_bytes(kValueBytesMax));
  return value;
}

Result<std::string> value_of(const PutVerb& verb) {
  if (!verb.file.empty()) {
    std::ifstream in(verb.file, std::ios::binary);
    if (!in) return invalid_argument(verb.file + ": can't be opened");
    return value_from(in, verb.file);
  }
  if (verb.value == "-") {
    if (Status status = check_standard_input(); !status.ok()) return status;
    return value_from(std::cin, "standard input");
  }
  return verb.value;
}

// With --json, a script gets the present revision of a false condition without a second request. It is
// nested as in an HTTP error, so that no script mistakes it for the revision of its own write.
int fail_write(const Session& session, const Status& status) {
  if (status.code() == StatusCode::kConditionFailed && session.target().json)
    line_out(R"({"error":{"code":"CONDITION_FAILED","revision":)" + std::to_string(status.revision()) + "}}");
  return fail(status);
}

int finish_write(const Session& session, const WriteFlags& flags, const Result<PutReceipt>& receipt) {
  if (!receipt.ok()) return fail_write(session, receipt.status());
  if (flags.receipt || session.target().json) line_out(to_json(*receipt));
  return kDone;
}

// scan prints keys escaped, but KEY is taken as it is typed.
void warn_if_escaped(Session& session, const std::string& key) {
  const std::string meant = unescaped(key);
  if (meant == key) return;
  const Result<bool> exists = session.store().exists(key, session.get_options());
  if (!exists.ok() || *exists) return;
  complain(
      "warning: there is no such key, and it looks escaped, as scan prints keys. del takes \\xHH literally. "
      "To delete " +
      display_key(meant) + ", give --key-b64 " + base64(meant) +
      ", or pipe the output of scan or scan -0 into kvctl del --stdin");
}

}  // namespace

int run(Session& session, const PutVerb& verb) {
  const Result<std::string> value = value_of(verb);
  if (!value.ok()) return fail(value.status());
  const Result<PutOptions> options = session.write_options(verb.write);
  if (!options.ok()) return fail(options.status());
  return finish_write(session, verb.write, session.store().put(verb.key, *value, *options));
}

int run(Session& session, const DeleteVerb& verb) {
  const Result<PutOptions> options = session.write_options(verb.write);
  if (!options.ok()) return fail(options.status());
  if (verb.write.operation_id.empty()) warn_if_escaped(session, verb.key);
  const Result<PutReceipt> receipt = session.store().remove(verb.key, *options);
  if (receipt.status().code() == StatusCode::kNotFound) return kDone;
  return finish_write(session, verb.write, receipt);
}

int run(Session& session, const IncrementVerb& verb) {
  const Result<PutOptions> options = session.write_options(verb.write);
  if (!options.ok()) return fail(options.status());
  const Result<UpdateResult> result =
      session.store().update(verb.key, {Operation::increment(verb.amount)}, update_options_like(*options));
  if (!result.ok()) return fail_write(session, result.status());
  const bool as_json = verb.write.receipt || session.target().json;
  line_out(as_json ? to_json(*result) : std::to_string(result->results.front().number));
  return kDone;
}

int run(Session& session, const GetVerb& verb) {
  const Result<uint32_t> r = session.replica_count(verb.r);
  if (!r.ok()) return fail(r.status());
  GetOptions options = session.get_options();
  options.r = *r;
  const Result<GetResult> result = session.store().get(verb.key, options);
  if (!result.ok()) return fail(result.status());
  if (session.target().json) {
    line_out(to_json({.key = verb.key, .bucket = session.target().bucket}, *result));
    return result->found() ? kDone : kNotFound;
  }
  if (!result->found()) return fail(not_found("key " + display_key(verb.key)));
  if (result->values.size() > 1) {
    complain("key " + display_key(verb.key) + " has " + std::to_string(result->values.size()) +
             " concurrent values; kvctl get --json prints them all, and a put replaces them by one");
    return kSeveralValues;
  }
  write_out(result->values.front());
  return kDone;
}

int run(Session& session, const ExistsVerb& verb) {
  const Result<uint32_t> r = session.replica_count(verb.r);
  if (!r.ok()) return fail(r.status());
  GetOptions options = session.get_options();
  options.r = *r;
  const Result<bool> exists = session.store().exists(verb.key, options);
  if (!exists.ok()) return fail(exists.status());
  if (session.target().json) line_out(to_json({.key = verb.key, .bucket = session.target().bucket}, *exists));
  return *exists ? kDone : kNotFound;
}

}  // namespace ringkv::tools
