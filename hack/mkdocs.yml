# The manual's site. hack/docs.sh adds the navigation, from docs/README.md.
site_name: endstate
theme:
  name: material
  font: false  # nothing is loaded from other servers
  features: [navigation.sections, search.highlight]
markdown_extensions:
- tables
- pymdownx.superfences
- toc: {permalink: true, toc_depth: 3}
