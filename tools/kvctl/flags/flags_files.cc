#include "tools/common/home_path.h"
#include "tools/formats/row.h"
#include "tools/kvctl/flags/verb_flags.h"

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
                  "utf-8, utf-16 or windows-1252 (default: by the byte order mark, or else utf-8)")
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

}  // namespace

void CommandLine::add_load() {
  CLI::App& load = verb(
      app_, "load",
      "Import keys and values from JSON, CSV or TSV\n"
      "It reads JSON lines such as {\"key\": …, \"value\": …} or those of kvctl dump, JSON arrays, the "
      "exports of Consul and etcd, and tables as spreadsheets save them. The file may be compressed with "
      "gzip. A bad row is named, the other rows are loaded, and the exit code is 2. Loading a hash, a set "
      "or an expiry time prevents a downgrade to release 0.1.0.",
      "kvctl --bucket carts load carts.jsonl.gz\n"
      "kvctl load users.csv --key-field email --key-prefix user: --dry-run");
  add_words(load, {{"FILE", "The file to import, or - for standard input"}});
  add_read_flags(load, load_.read);
  add_file_text(load, "--key-prefix", load_.key_prefix, "Put this in front of every key")->type_name("P");
  add_duration(load, "--ttl", load_.ttl,
               "Expire values after this time, unless their row has an expiry of its own");
  CLI::Option* dry_run =
      load.add_flag("--dry-run", load_.dry_run,
                    "Check the whole file and print its first three entries. This needs no cluster");
  load.add_flag(
          "--resume", load_.resume,
          "Continue after the last acknowledged line, which an unfinished load records in FILE.progress")
      ->excludes(dry_run);
  add_file_text(load, "--rejected", load_.rejected, "Write the bad rows to this file")->type_name("FILE");
  load.add_flag("--stop-on-error", load_.stop_on_error, "End at the first bad row");
  when_given(load, [this, &load]() -> Verb {
    load_.file = valid_flag("FILE", expand_home(words(load)[0]));
    load_.rejected = valid_flag("--rejected", expand_home(load_.rejected));
    if (load_.resume && load_.file == "-")
      throw CLI::ValidationError("--resume", "standard input can't be resumed");
    if (load_.ttl && (load_.ttl->count() <= 0 || *load_.ttl > kLoadTtlMax))
      throw CLI::ValidationError("--ttl", "it must be longer than 0, and at most 100 years");
    const bool is_export = load_.read.format == FileFormat::kConsul || load_.read.format == FileFormat::kEtcd;
    if (is_export && !load_.read.value_field.empty())
      throw CLI::ValidationError("--value-field", "the exports of Consul and etcd have fixed fields");
    return load_;
  });
}

void CommandLine::add_dump() {
  CLI::App& dump = verb(app_, "dump",
                        "Export one bucket as JSON, CSV or TSV\n"
                        "It exports the default bucket unless you give --bucket. The keys are unsorted (in "
                        "token order), except within a group of an ordered bucket. Only jsonl and json hold "
                        "every key, with its siblings, type and expiry. "
                        "This is not a full backup: other buckets and bucket settings are not included, and "
                        "dump warns about what it leaves out.",
                        "kvctl --bucket carts dump > carts.jsonl\n"
                        "kvctl dump --prefix user: --out users.csv");
  add_file_text(dump, "--out", dump_.out,
                "Write to this file, which appears only when it is complete. A name that ends with .gz "
                "compresses it")
      ->type_name("FILE");
  add_file_choice(dump, "--format", dump_format_, parse_file_format,
                  "jsonl, json, csv, tsv, consul or etcd (default: by the extension of --out, or else jsonl)")
      ->type_name("FORMAT");
  add_file_text(dump, "--prefix", dump_.prefix, "Export only keys that begin with this prefix")
      ->type_name("P");
  dump.add_flag("--plain", dump_.write.plain,
                "In JSON, write keys and values as text wherever they are valid UTF-8");
  dump.add_flag("--raw-cells", dump_.write.raw_cells,
                "In CSV and TSV, put no apostrophe in front of text that a spreadsheet would take for a "
                "formula. Use this for a file that you mean to load again");
  when_given(dump, [this, &dump]() -> Verb {
    (void)words(dump);
    if (dump.count("--out") > 0 && dump_.out.empty()) throw CLI::ValidationError("--out", "it is empty");
    dump_.out = dump_.out == "-" ? "" : valid_flag("--out", expand_home(dump_.out));
    if (const Status status = check_output_name(dump_.out); !status.ok())
      throw CLI::ValidationError("--out", status.message());
    dump_.write.format =
        dump_format_.value_or(format_by_extension(dump_.out).value_or(FileFormat::kJsonLines));
    return dump_;
  });
}

}  // namespace ringkv::tools
