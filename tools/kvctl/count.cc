// kvctl count.
#include <string>

#include "tools/kvctl/flags/command_line.h"
#include "tools/kvctl/standard_output.h"

namespace ringkv::tools {
namespace {

struct CountVerb {
  std::string prefix;
};

int run_count(Session& session, const CountVerb& verb) {
  const ScanOptions scan = session.scan_options();
  const Result<uint64_t> count = session.store().count(
      {.bucket = scan.bucket, .prefix = verb.prefix, .timeout = scan.timeout, .scope = scan.scope});
  if (!count.ok()) return fail(count.status());
  const std::string number = std::to_string(*count);
  line_out(session.target().json ? R"({"count":)" + number + "}" : number);
  return kDone;
}

}  // namespace

void add_count(CommandLine& line) {
  auto& asked = line.keep<CountVerb>();
  CLI::App& count = line.verb("count",
                              "Print the number of keys\n"
                              "The nodes know the number for a whole bucket without reading its keys, except "
                              "where the owners differ or keys have just expired. A prefix needs a scan.",
                              "kvctl count\n"
                              "kvctl --bucket mail count --prefix ada/");
  count.add_option("--prefix", asked.prefix, "Count only keys that begin with this prefix")->type_name("P");
  line.add_scope_flag(count);
  line.when_given(count, [&]() -> Verb {
    (void)line.words(count);
    asked.prefix = as_typed(asked.prefix);
    return {&run_count, asked, {.works_on_keys = true}};
  });
}

}  // namespace ringkv::tools
