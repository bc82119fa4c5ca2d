FROM buildpack-deps:bookworm
COPY --from=mambaorg/micromamba:2 /bin/micromamba /usr/local/bin/
