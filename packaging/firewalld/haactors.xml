<?xml version="1.0" encoding="utf-8"?>
<service>
  <short>HaActors cluster</short>
  <description>The cluster port and the VRRP or CARP adverts of HaActors. Allow this service only from the other nodes.</description>
  <port protocol="tcp" port="4053"/>
  <protocol value="112"/>
</service>
