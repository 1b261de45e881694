# `make site` builds the manual with these settings. navigation.py takes the navigation from docs/README.md.
site_name: Tidemark
docs_dir: ../../docs
site_dir: ../../build/site
# With links to files, the pages also open from a disk. Only the search needs a web server.
use_directory_urls: false
exclude_docs: "*.go"

hooks: [navigation.py, sources.py, dialect.py]
plugins: [search]

validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn

theme:
  name: material
  custom_dir: theme
  # The theme would load its fonts from another host. For the same reason there is no repo_url.
  font: false
  icon:
    logo: material/waves
  palette:
    primary: custom
    accent: teal
  features: [navigation.tabs, navigation.tabs.sticky, navigation.footer, toc.follow, content.code.copy]
extra_css: [manual.css]

markdown_extensions:
  - sane_lists
  - pymdownx.escapeall
  - pymdownx.highlight
  - pymdownx.superfences
  - toc:
      permalink: true
      # These are the anchors that GitHub makes.
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}
