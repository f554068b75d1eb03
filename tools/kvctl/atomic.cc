#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "ringkv/json.h"
#include "tools/formats/encoding.h"
#include "tools/kvctl/flags/command_line.h"
#include "tools/kvctl/standard_output.h"

namespace ringkv::tools {
namespace {

struct AtomicVerb {
  std::string file;  // "-": standard input
  std::string operation_id;
};

Result<std::vector<AtomicEntry>> read_atomic_entries(std::unique_ptr<Source> file) {
  const Result<DecodedText> decoded =
      decode_text(std::make_unique<ByteStream>(std::move(file)), std::nullopt);
  if (!decoded.ok()) return decoded.status();
  std::string text;
  while (text.size() <= kAtomicJsonBytesMax) {
    const size_t before = text.size();
    if (Status status = decoded->stream->read(text); !status.ok()) return status;
    if (text.size() == before) break;
  }
  return atomic_entries_from_json(text);
}

int run_atomic(Session& session, const AtomicVerb& verb) {
  Result<std::unique_ptr<FileSource>> file = FileSource::open(verb.file);
  if (!file.ok()) return fail(file.status());
  const Result<std::vector<AtomicEntry>> entries = read_atomic_entries(*std::move(file));
  if (!entries.ok()) {
    const std::string name = verb.file == "-" ? "standard input" : verb.file;
    return fail(entries.status().with_message(name + ": " + entries.status().message()));
  }
  const Target& target = session.target();
  const Result<AtomicResult> result = session.store().atomic(
      *entries, {.bucket = target.bucket, .operation_id = verb.operation_id, .timeout = target.timeout});
  if (result.status().code() == StatusCode::kConditionFailed) line_out(error_json(result.status()));
  if (!result.ok()) return fail(result.status());
  line_out(to_json(*entries, *result));
  return kDone;
}

}  // namespace

void add_atomic(CommandLine& line) {
  auto& asked = line.keep<AtomicVerb>();
  CLI::App& atomic =
      line.verb("atomic",
                "Change several keys together, or change nothing\n"
                "The file lists up to 100 entries, each a put, delete, update, get or check of a key in a "
                "consistent bucket. The answer is printed as JSON. A false condition or bound exits with 1.",
                "kvctl --bucket shop atomic sale.json\n"
                R"(echo '{"ops":[{"op":"get","key":"a"}]}' | kvctl --bucket shop atomic -)");
  add_words(atomic, {{"FILE", "The JSON of POST /v1/atomic, or - to read it from standard input"}});
  add_operation_id_flag(atomic, asked.operation_id);
  line.when_given(atomic, [&]() -> Verb {
    asked.file = expanded_path("FILE", line.words(atomic)[0]);
    return {&run_atomic, asked, {.works_on_keys = true, .operation_id = asked.operation_id}};
  });
}

}  // namespace ringkv::tools
