# Publishes the manual's web site to GitHub Pages. Set the repository's Pages source to "GitHub Actions", and start this workflow manually.
name: site

on:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: site

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: read
      pages: read
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      - id: pages
        uses: actions/configure-pages@v6
      - name: Build the site
        run: docs/site/build
        env:
          SITE_BASE: ${{ steps.pages.outputs.base_path }}/
          SOURCES_URL: ${{ github.server_url }}/${{ github.repository }}
      # Pages expects an artifact with this name that contains one tar file.
      - name: Pack the site
        run: tar -C docs/site/target/site -cf artifact.tar .
      - uses: actions/upload-artifact@v6
        with:
          name: github-pages
          path: artifact.tar
          retention-days: 1

  publish:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - id: deployment
        uses: actions/deploy-pages@v5
