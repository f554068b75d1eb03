// The flags of load and dump. They stand apart, because the code that runs for each key is optimised more.
#include <cstdlib>
#include <initializer_list>

#include "ringkv/text.h"
#include "tools/common/home_path.h"
#include "tools/formats/encoding.h"
#include "tools/formats/row.h"
#include "tools/kvctl/files/dump.h"
#include "tools/kvctl/files/load.h"
#include "tools/kvctl/flags/backup_flags.h"
#include "tools/kvctl/flags/command_line.h"
#include "tools/kvctl/redis/load_redis.h"

namespace ringkv::tools {
namespace {

template <class T>
T valid_flag(const std::string& flag, Result<T> parsed) {
  if (!parsed.ok()) throw CLI::ValidationError(flag, parsed.status().message());
  return *std::move(parsed);
}

template <class T>
CLI::Option* add_file_choice(CLI::App& verb, const std::string& flag, std::optional<T>& target,
                             Result<T> (*parse_word)(std::string_view), const std::string& help) {
  return verb.add_option_function<std::string>(
      flag,
      [&target, flag, parse_word](const std::string& text) { target = valid_flag(flag, parse_word(text)); },
      help);
}

// CLI11 would give texts such as "{}" and "[a]" a meaning if it stored them itself.
CLI::Option* add_file_text(CLI::App& verb, const std::string& flag, std::string& target,
                           const std::string& help) {
  return verb.add_option_function<std::string>(
      flag, [&target](const std::string& text) { target = as_typed(text); }, help);
}

void add_read_flags(CLI::App& load, ReadOptions& read) {
  add_file_choice(load, "--format", read.format, parse_file_format,
                  "jsonl, json, csv, tsv, consul or etcd (default: by the extension, or else by the content)")
      ->type_name("FORMAT");
  add_file_choice(load, "--encoding", read.encoding, parse_encoding,
                  "The encoding of a file without a byte order mark, such as windows-1252, latin1, utf-16le, "
                  "shift_jis, gbk or koi8-r (default: utf-8)")
      ->type_name("ENCODING");
  add_file_text(load, "--key-field", read.key_field,
                "The JSON field with the key, or the column by name or by number from 1 (default: key, or "
                "else the first column)")
      ->type_name("F");
  CLI::Option* value =
      add_file_text(
          load, "--value-field", read.value_field,
          "The same for the value (default: value, or else the second of two "
          "columns, or else the whole row as a JSON object; in JSON, the whole object needs --key-field)")
          ->type_name("F");
  load.add_flag("--whole-line", read.whole_line, "Store each whole JSON object as the value")
      ->excludes(value);
  add_repeated_flag(load, "--ignore-field",
                    "Ignore this field or column, even if it holds an expiry or a bucket. It may be repeated")
      ->type_name("NAME");
  CLI::Option* header = load.add_flag_callback(
      "--header", [&read] { read.header = true; },
      "The first row names the columns, even if it looks like data");
  load.add_flag_callback(
          "--no-header", [&read] { read.header = false; }, "The first row is data")
      ->excludes(header);
  add_file_choice(
      load, "--delimiter", read.delimiter, parse_delimiter,
      "The character between cells, or tab (default: comma, semicolon or tab, as the first rows show)")
      ->type_name("C");
}

void add_redis_flags(CLI::App& load, LoadRedisVerb& verb, std::string& password_file) {
  const auto take_mode = [&verb](const std::string& typed) {
    verb.exact = lower_case(typed) == "exact";
    if (!verb.exact && lower_case(typed) != "overwrite")
      throw CLI::ValidationError("--mode", display_key(typed) + " is neither overwrite nor exact");
  };
  load.add_option_function<std::string>(
          "--mode", take_mode,
          "For Redis: overwrite (the default) replaces the keys that the source has. exact also deletes the "
          "bucket's other keys under --key-prefix, and needs --yes")
      ->type_name("MODE");
  load.add_flag("--yes", verb.yes, "With --mode exact: really delete the keys that the source lacks");
  add_backup_rate(load, verb.source.bytes_per_second,
                  "Read at most this many bytes a second from Redis (default: no limit)");
  const auto add_file = [&load](const std::string& flag, std::string& target, const std::string& help) {
    return add_file_text(load, flag, target, help)->type_name("FILE");
  };
  add_file("--source-password-file", password_file,
           "The file with the password for Redis (default: the password in $REDISCLI_AUTH)");
  add_file("--source-ca", verb.source.ca_file, "The CA for rediss:// (default: this machine's CAs)");
  CLI::Option* certificate =
      add_file("--source-cert", verb.source.certificate_file, "A client certificate for rediss://");
  certificate->needs(add_file("--source-key", verb.source.key_file, "Its private key")->needs(certificate));
}

void refuse_load_flags(const CLI::App& load, std::initializer_list<const char*> flags,
                       const std::string& source) {
  for (const char* flag : flags) {
    if (load.count(flag) > 0) throw CLI::ValidationError(flag, "it is only for loading from " + source);
  }
}

Verb given_redis_load(CommandLine& line, const CLI::App& load, const LoadVerb& common, LoadRedisVerb& asked,
                      std::string password_file) {
  refuse_load_flags(
      load,
      {"--format", "--encoding", "--key-field", "--value-field", "--whole-line", "--ignore-field", "--header",
       "--no-header", "--delimiter", "--ttl", "--last-sibling", "--resume", "--stop-on-error"},
      "a file");
  RedisOptions& source = asked.source;
  source.url = valid_flag("URL", parse_redis_url(line.words(load)[0]));
  if (!source.url.tls) refuse_load_flags(load, {"--source-ca", "--source-cert"}, "rediss://");
  for (std::string* file : {&source.ca_file, &source.certificate_file, &source.key_file, &password_file})
    *file = valid_flag("FILE", expand_home(*file));
  if (load.count("--source-password-file") > 0)
    source.password = valid_flag("--source-password-file", read_redis_password(password_file));
  else if (const char* password = std::getenv("REDISCLI_AUTH"))
    source.password = password;
  source.timeout = line.target().timeout;
  // An unset variable in a script must not widen --mode exact to the whole bucket.
  if (load.count("--key-prefix") > 0 && common.key_prefix.empty())
    throw CLI::ValidationError("--key-prefix", "it is empty");
  asked.key_prefix = common.key_prefix;
  asked.rejected = common.rejected;
  asked.dry_run = common.dry_run;
  return {&run_load_redis, asked, {.works_on_keys = true}};
}

}  // namespace

void add_load(CommandLine& line) {
  auto& asked = line.keep<LoadVerb>();
  auto& redis = line.keep<LoadRedisVerb>();
  auto& password_file = line.keep<std::string>();
  CLI::App& load = line.verb(
      "load",
      "Import keys and values from JSON, CSV, TSV or Redis\n"
      "It reads JSON lines such as {\"key\": …, \"value\": …} or those of kvctl dump, JSON arrays, the "
      "exports of Consul and etcd, and tables as spreadsheets save them. The file may be compressed with "
      "gzip. A bad row is named, the other rows are loaded, and the exit code is 2.\n"
      "With redis://[USER@]HOST[:PORT][/DB], or rediss:// for TLS, it copies the strings, hashes and sets of "
      "a running Redis, Valkey or Redis Cluster.",
      "kvctl --bucket carts load carts.jsonl.gz\n"
      "kvctl load users.csv --key-field email --key-prefix user: --dry-run\n"
      "kvctl load redis://localhost:6379/0 --dry-run");
  add_words(load, {{"FILE", "The file to import, - for standard input, or a Redis URL"}});
  add_read_flags(load, asked.read);
  add_file_text(load, "--key-prefix", asked.key_prefix, "Put this in front of every key")->type_name("P");
  add_duration(load, "--ttl", asked.ttl,
               "Expire values after this time, unless their row has an expiry of its own");
  load.add_flag("--last-sibling", asked.last_sibling,
                "Store only the last of a row's siblings. Without this flag, an lww or consistent bucket "
                "refuses a row with siblings");
  CLI::Option* dry_run =
      load.add_flag("--dry-run", asked.dry_run,
                    "Check the whole file and print its first three entries, or check the keys and commands "
                    "of Redis. This needs no cluster, except with --mode exact");
  load.add_flag(
          "--resume", asked.resume,
          "Continue after the last acknowledged line, which an unfinished load records in FILE.progress")
      ->excludes(dry_run);
  add_file_text(load, "--rejected", asked.rejected,
                "Write the bad rows, or the names of refused Redis keys, to this file")
      ->type_name("FILE");
  load.add_flag("--stop-on-error", asked.stop_on_error, "End at the first bad row");
  add_redis_flags(load, redis, password_file);
  line.when_given(load, [&]() -> Verb {
    asked.rejected = valid_flag("--rejected", expand_home(asked.rejected));
    if (looks_like_redis_url(line.words(load)[0]))
      return given_redis_load(line, load, asked, redis, password_file);
    refuse_load_flags(load,
                      {"--mode", "--yes", "--rate", "--source-password-file", "--source-ca", "--source-cert"},
                      "Redis");
    asked.file = valid_flag("FILE", expand_home(line.words(load)[0]));
    asked.read.ignored_fields = repeated_values(load, "--ignore-field");
    if (asked.resume && asked.file == "-")
      throw CLI::ValidationError("--resume", "standard input can't be resumed");
    if (asked.ttl && (asked.ttl->count() <= 0 || *asked.ttl > kLoadTtlMax))
      throw CLI::ValidationError("--ttl", "it must be longer than 0, and at most 100 years");
    const bool is_export = asked.read.format == FileFormat::kConsul || asked.read.format == FileFormat::kEtcd;
    if (is_export && !asked.read.value_field.empty())
      throw CLI::ValidationError("--value-field", "the exports of Consul and etcd have fixed fields");
    if (asked.dry_run) return {&run_dry_load, asked, {.works_on_keys = true, .needs_store = false}};
    return {&run_load, asked, {.works_on_keys = true, .is_routed = true}};
  });
}

void add_dump(CommandLine& line) {
  auto& format = line.keep<std::optional<FileFormat>>();
  auto& asked = line.keep<DumpVerb>();
  CLI::App& dump =
      line.verb("dump",
                "Export one bucket as JSON, CSV or TSV\n"
                "It exports the default bucket unless you give --bucket. The keys are unsorted (in "
                "token order), except within a group of an ordered bucket. Only jsonl and json hold "
                "every key, with its siblings, type and expiry. "
                "This is not a full backup: other buckets and bucket settings are not included, and "
                "dump warns about what it leaves out.",
                "kvctl --bucket carts dump --out carts.jsonl\n"
                "kvctl dump --prefix user: --out users.csv");
  add_file_text(dump, "--out", asked.out,
                "Write to this file, which appears only when it is complete. A name that ends with .gz "
                "compresses it")
      ->type_name("FILE");
  add_file_choice(dump, "--format", format, parse_file_format,
                  "jsonl, json, csv, tsv, consul or etcd (default: by the extension of --out, or else jsonl)")
      ->type_name("FORMAT");
  add_file_text(dump, "--prefix", asked.prefix, "Export only keys that begin with this prefix")
      ->type_name("P");
  dump.add_flag("--plain", asked.write.plain,
                "In JSON, write keys and values as text wherever they are valid UTF-8");
  dump.add_flag("--raw-cells", asked.write.raw_cells,
                "In CSV and TSV, put no apostrophe in front of text that a spreadsheet would take for a "
                "formula. Use this for other programs; kvctl load reads both forms");
  dump.add_flag(
      "--drop-expiry", asked.write.drop_expiry,
      "In formats other than jsonl and json, write keys without their expiry times instead of failing");
  CLI::Option* moment = dump.add_flag_callback(
      "--moment", [&asked] { asked.moment = DumpMoment::kRequire; },
      "Export the keys as they were at one moment, or fail. This pauses all writes for about one "
      "round trip, and needs the role read:*. By default, dump tries this for a consistent bucket, and warns "
      "if it can't");
  dump.add_flag_callback(
          "--no-moment", [&asked] { asked.moment = DumpMoment::kOff; },
          "Pause no writes, even for a consistent bucket. The dump may hold a part of an atomic write")
      ->excludes(moment);
  add_strict(dump, asked.strict,
             "the dump may lack acknowledged writes, because hints remain or too few owners answer");
  const auto salvage = [&](const std::string& copies) {
    if (copies != "1") throw CLI::ValidationError("--r", "dump takes only 1, or else uses the bucket's r");
    asked.salvage = true;
  };
  dump.add_option_function<std::string>(
          "--r", salvage,
          "Read whichever owners are up, even a single one, to save what the survivors of a cluster have. "
          "The dump may lack writes, and hold deleted keys")
      ->type_name("1");
  line.when_given(dump, [&]() -> Verb {
    (void)line.words(dump);
    if (asked.salvage && asked.moment == DumpMoment::kRequire)
      throw CLI::ValidationError("--r", "a moment needs a majority of the owners");
    if (dump.count("--out") > 0 && asked.out.empty()) throw CLI::ValidationError("--out", "it is empty");
    asked.out = asked.out == "-" ? "" : valid_flag("--out", expand_home(asked.out));
    if (const Status status = check_output_name(asked.out); !status.ok())
      throw CLI::ValidationError("--out", status.message());
    asked.write.format = format.value_or(format_by_extension(asked.out).value_or(FileFormat::kJsonLines));
    return {&run_dump, asked, {.works_on_keys = true}};
  });
}

}  // namespace ringkv::tools
