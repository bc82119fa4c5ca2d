# endstate-operator: docker build -t endstate/endstate-operator:0.3.0 .
#
# The image holds the operator with Helm, the plugin (for the console and backups) with tar, gzip, age and rclone, their libraries, and CA certificates: no shell, no package manager. It runs as user 65532.
# `make image` makes the same without a Docker engine.
FROM debian:12-slim AS build
WORKDIR /endstate
COPY . .
COPY --from=mambaorg/micromamba:2 /bin/micromamba /usr/local/bin/
COPY --from=rclone/rclone:1.73.3 /usr/local/bin/rclone /opt/rclone
RUN hack/setup.sh --for-image && hack/build.sh release endstate-operator kubectl-endstate \
  && ENDSTATE_RCLONE=/opt/rclone hack/image_root.sh /image build/bin/endstate-operator build/bin/kubectl-endstate

FROM scratch
COPY --from=build /image/ /
USER 65532:65532
ENTRYPOINT ["/usr/local/bin/endstate-operator"]
