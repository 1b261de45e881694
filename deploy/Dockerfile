# The image of `make dist`, for those who build with a container engine. From the root of the repository:
#
#     docker build -f deploy/Dockerfile -t tidemark .
FROM --platform=$BUILDPLATFORM golang:1.27 AS build
ARG TARGETARCH
COPY . /source
RUN go run -C /source/deploy ./cmd/dist -source /source -root-of linux/$TARGETARCH -out /image

FROM scratch
COPY --from=build /image/usr /usr
COPY --from=build /image/etc /etc
COPY --from=build --chown=65532:65532 /image/var/lib/tidemark /var/lib/tidemark
USER 65532:65532
ENV PATH=/usr/bin TIDEMARK_DATA_DIR=/var/lib/tidemark/data TMPDIR=/var/lib/tidemark
VOLUME /var/lib/tidemark
EXPOSE 7400/tcp 7401/tcp 7402/tcp
HEALTHCHECK --interval=10s --timeout=5s --start-period=1m0s --retries=3 CMD ["/usr/bin/tidemark","health"]
ENTRYPOINT ["/usr/bin/tidemark"]
CMD ["serve"]
