# tools/docs builds the manual from this file. The paths of the pages start at the top of the repository,
# which tools/manual/hooks.py arranges.
site_name: ringkv
site_dir: build/docs
use_directory_urls: false
hooks:
  - tools/manual/hooks.py
theme:
  name: null
  custom_dir: tools/manual/theme
  include_search_page: true
  search_index_only: false
plugins:
  - search:
      separator: '\W+'  # tools/manual/theme/search.html splits a query in the same way.
markdown_extensions:
  - toc:
      permalink: "#"
  - pymdownx.escapeall
  - pymdownx.highlight:
      use_pygments: false
  - pymdownx.superfences
nav:
  - Start:
      - docs/index.md
      - docs/getting-started.md
      - docs/install.md
      - docs/modelling.md
      - docs/comparison.md
  - Guides:
      - docs/consistency.md
      - docs/consistent.md
      - docs/atomic.md
      - docs/locks.md
      - docs/data-types.md
      - docs/ordered.md
      - docs/watch.md
      - docs/http.md
      - docs/redis.md
      - docs/scripts.md
      - docs/python.md
      - docs/asyncio.md
      - docs/typescript.md
      - docs/go.md
      - docs/embedding.md
      - docs/c-api.md
  - Operations:
      - docs/deployment.md
      - docs/kubernetes.md
      - docs/sites.md
      - docs/security.md
      - docs/operations.md
      - docs/console.md
      - docs/monitoring.md
      - docs/backup.md
      - docs/import-export.md
      - docs/deleting.md
      - docs/hot-keys.md
  - Reference:
      - docs/configuration.md
      - docs/kvctl.md
      - docs/http-admin.md
      - docs/limits.md
      - docs/performance.md
      - docs/glossary.md
      - CHANGELOG.md
  - Internals:
      - ARCHITECTURE.md
      - docs/internals/terms.md
      - docs/internals/requests.md
      - docs/internals/versions.md
      - docs/internals/typed-values.md
      - docs/internals/registers.md
      - docs/internals/atomic.md
      - docs/internals/watches.md
      - docs/internals/anti-entropy.md
      - docs/internals/ring-changes.md
      - docs/internals/sick-nodes.md
      - docs/internals/overload.md
      - docs/internals/sites.md
      - docs/internals/storage.md
      - docs/internals/backup.md
      - docs/internals/trust.md
      - docs/internals/invariants.md
      - docs/internals/speed.md
      - docs/internals/extending.md
      - docs/internals/simulator.md
      - docs/testing.md
