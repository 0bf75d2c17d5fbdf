# The image of a node: docker build -f deploy/Dockerfile -t godwit .
#
# It runs as a user without rights on a root that cannot be written; what a node keeps is in /data.

ARG DEBIAN=12

FROM debian:${DEBIAN}-slim AS build
WORKDIR /source
# The list of packages comes first, so that a change of the source does not install them anew.
COPY dev ./
COPY tools/dev tools/dev/
COPY deploy/packages.txt deploy/
RUN ./dev packages build package
COPY . .
RUN ./dev build release godwit && deploy/image_files.sh build/release/bin/godwit /image

FROM debian:${DEBIAN}-slim
COPY --from=build /image/depends /image/LICENSE /image/NOTICE /usr/share/doc/godwit/
RUN apt-get update -q \
    && DEBIAN_FRONTEND=noninteractive apt-get satisfy -y -q --no-install-recommends \
       ca-certificates "$(cat /usr/share/doc/godwit/depends)" \
    && apt-get clean && rm -rf /var/lib/apt/lists/* \
    && useradd --uid 10001 --no-create-home --shell /usr/sbin/nologin godwit \
    && install -d -o godwit -g godwit -m 700 /data
COPY --from=build /image/godwit /usr/bin/godwit
USER 10001:10001
VOLUME /data
EXPOSE 1883 7000 9883
ENV GODWIT_STORAGE__DIRECTORY=/data
ENTRYPOINT ["/usr/bin/godwit"]
CMD ["serve"]
