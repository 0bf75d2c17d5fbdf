# The image of a node: docker build -f deploy/Dockerfile -t godwit .
#
#     docker run -p 1883:1883 -e GODWIT_ACCESS__FIRST_USER=NAME:PASSWORD godwit
#
# It runs as a user without rights on a root that cannot be written; what a node keeps is in /data.

ARG DEBIAN=12

FROM debian:${DEBIAN}-slim AS build
# ./dev installs g++ and CMake with micromamba, because those of Debian are too old.
COPY --from=mambaorg/micromamba:2 /bin/micromamba /usr/local/bin/
WORKDIR /source
# The list of packages comes first, so that a change of the source does not install them anew.
COPY dev ./
COPY tools/dev tools/dev/
COPY deploy/packages.txt deploy/
RUN ./dev packages build run package
COPY . .
RUN ./dev build release godwit && deploy/image_files.sh build/release/bin/godwit /image

FROM debian:${DEBIAN}-slim
COPY --from=build /image/depends /image/LICENSE /image/NOTICE /usr/share/doc/godwit/
RUN apt-get update -q \
    && DEBIAN_FRONTEND=noninteractive apt-get satisfy -y -q --no-install-recommends \
       ca-certificates curl "$(cat /usr/share/doc/godwit/depends)" \
    && apt-get clean && rm -rf /var/lib/apt/lists/* /var/cache/debconf/*-old /var/lib/dpkg/*-old \
    && useradd --uid 10001 --no-create-home --shell /usr/sbin/nologin godwit \
    && install -d -o godwit -g godwit -m 700 /data
COPY --from=build /image/lib /usr/lib/
COPY --from=build /image/godwit /image/godwit-health-check /usr/bin/
USER 10001:10001
VOLUME /data
EXPOSE 1883 7000 9883
# AMQP and CoAP listen only if they are configured.
EXPOSE 5671 5672 5683/udp 5684/udp
ENV GODWIT_STORAGE__DIRECTORY=/data
# GODWIT_LISTENER__TCP__BIND would override a mounted file. This variable yields to any listener.
ENV GODWIT_DEFAULT_BIND=*:1883
# A large store takes minutes to open. The first success ends the start period.
HEALTHCHECK --interval=10s --timeout=8s --retries=6 --start-period=10m \
    CMD ["/usr/bin/godwit-health-check"]
ENTRYPOINT ["/usr/bin/godwit"]
CMD ["serve"]
