var S=class extends Error{constructor(i,n,s){super(n,s);this.reason=i}reason;name="DeviceError"},ve=class extends S{constructor(e="\
the user is signed out"){super("SIGNED_OUT",e)}};function F(t,e){return t instanceof S?t:new S(e,String(t),{cause:t})}var _e=()=>new S(
"CLOSED","the device is closed"),L=(t="the device is not connected")=>new S("OFFLINE",t);var Zt={};function B(t,e,i){if(t)return t;let n=globalThis.isSecureContext===!1?"This page is not in a secure context (https). ":"";
throw new S("UNSUPPORTED",`${n}There is no ${e} here: ${i}`)}function xs(t,e,i){if(t?.byteLength===e)return new Uint8Array(
t);throw new S("INVALID_ARGUMENT",`${i} of setCryptography must return ${e} bytes`)}function ei(t){return Zt.randomBytes?
xs(Zt.randomBytes(t),t,"randomBytes"):(B(globalThis.crypto?.getRandomValues,"crypto.getRandomValues","pass randomBytes t\
o setCryptography"),crypto.getRandomValues(new Uint8Array(t)))}function He(){let t=ei(16);return t[6]=t[6]&15|64,t[8]=t[8]&
63|128,Array.from(t,i=>i.toString(16).padStart(2,"0")).join("").replace(/(.{8})(.{4})(.{4})(.{4})/,"$1-$2-$3-$4-")}async function $e(t){
if(Zt.sha256)return xs(await Zt.sha256(t),32,"sha256");let e=globalThis.process?.getBuiltinModule?.("node:crypto");if(e?.
hash)return e.hash("sha256",t,"buffer");let i=B(globalThis.crypto?.subtle,"crypto.subtle","pass sha256 to setCryptograph\
y");return new Uint8Array(await i.digest("SHA-256",t))}async function Ss(){for(let t of["TextEncoder","atob","btoa"])B(globalThis[t],
t,"add a polyfill");ei(1),await $e(new Uint8Array(1))}var aa,Ts,V=t=>(aa??=new(B(globalThis.TextEncoder,"TextEncoder","add a polyfill"))).encode(t);function re(t){let e="";for(let i of typeof t==
"string"?V(t):t)e+=String.fromCharCode(i);return btoa(e)}function fn(t=""){let e=atob(t),i=new Uint8Array(e.length);for(let n=0;n<
i.length;n++)i[n]=e.charCodeAt(n);return i}function ft(t){return t.length/4*3-(t.endsWith("==")?2:t.endsWith("=")?1:0)}var Ms=t=>fn(
t.payload),ae=t=>(Ts??=new(B(globalThis.TextDecoder,"TextDecoder","add a polyfill")),Ts.decode(Ms(t))),l=t=>Number(t??0),
u=t=>l(t?.seq_id),de=(t="")=>t.split("#",1)[0]||t;function Ge(t){let[e="",i=""]=/\.(\d+)/.exec(t)??[];return BigInt(Date.
parse(t.replace(e,"")))*1000000n+BigInt(i.padEnd(9,"0").slice(0,9))}var D=t=>t?Date.parse(t):0;function z(t,e){for(let i=0,
n=Math.min(t.length,e.length);i<n;i++)if(t.charCodeAt(i)!==e.charCodeAt(i))return t.codePointAt(i)-e.codePointAt(i);return t.
length-e.length}var Ke=class{#e;constructor(e){this.#e=Array.from(e,i=>i.charCodeAt(0))}raw(e){for(let i of e)this.#e.push(i);return this}fixed(e,i){
let n=atob(e??"");for(let s=0;s<i;s++)this.#e.push(n.charCodeAt(s)||0);return this}u32(e){return this.#e.push(e>>>24,e>>>
16,e>>>8,e),this}u64(e=0n){let i=BigInt(e);return this.u32(Number(BigInt.asUintN(32,i>>32n))).u32(Number(BigInt.asUintN(
32,i)))}text(e=""){let i=V(e);return this.u32(i.length).raw(i)}async hash(e){return re((await $e(new Uint8Array(this.#e))).
subarray(0,e))}},pt=t=>new Ke(`tidemark timeline 1
`).raw(V(t)).hash(16),ht=t=>new Ke("").raw(V(t)).hash(18);async function ye(t){if(t.revision)return t.revision.original_content_hash??
"";let e=Object.entries(t.attributes??{}).sort(([n],[s])=>z(n,s)),i=new Ke(`tidemark content 1
`).text(t.sender).text(t.type).u32(e.length);for(let[n,s]of e)i.text(n).text(s);return t.client_time?i.raw([1]).u64(Ge(t.
client_time)):i.raw([0]),i.raw(await $e(fn(t.payload))).hash(32)}async function da(t,e){let{source:i,revises:n}=e;if(!i&&
n?.compacted)return e.digest??"";let s=new Ke(`tidemark ${i?"reference":n?"revision":"message"} 1
`);return s.fixed(t,16).u64(e.seq_id).u64(e.server_time?Ge(e.server_time):1n<<63n).text(e.message_id),i?s.text(i.timeline).
u64(i.seq_id).fixed(i.digest,16):n?s.text(e.sender).u64(n.seq_id).u64(n.revision).fixed(n.content_hash,32):s.fixed(await ye(
e),32).raw([0]),s.hash(16)}async function ti(t,e){let i=await da(t,e).catch(()=>"");return!!i&&i===e.digest}var v=(t,e=Number.MAX_SAFE_INTEGER)=>({first:t,last:e});function R(t,e){for(let i=0,n=t.length;i<n;){let s=i+n>>>1,o=t[s];
if(o.last<e)i=s+1;else if(o.first>e)n=s;else return o}}function ii(t,e){return e.last<e.first||(R(t,e.first)?.last??-1)>=
e.last}function H(t,e){if(e.last<e.first)return t;let i=[],n=[];for(let s of t)s.last+1<e.first?i.push(s):s.first>e.last+
1?n.push(s):e=v(Math.min(s.first,e.first),Math.max(s.last,e.last));return[...i,e,...n]}function we(t,e){if(e.last<e.first)
return t;let i=[];for(let n of t)n.first<e.first&&i.push(v(n.first,Math.min(n.last,e.first-1))),n.last>e.last&&i.push(v(
Math.max(n.first,e.last+1),n.last));return i}function gt(t,e){return t.map(i=>v(Math.max(i.first,e.first),Math.min(i.last,
e.last))).filter(i=>i.first<=i.last)}var bt="a",ni=t=>"t"+t,Ee=(t,e)=>`m${t}${Ps(e)}`,vt=t=>"p"+t,yt=t=>"o"+Ps(t),Ps=t=>t.toString(16).padStart(16,"0");async function Ce(t,e,i){
return(await t.scan(e,i)).map(([n,s])=>{try{let o=JSON.parse(s);if(o?.constructor!==Object)throw new TypeError("no objec\
t");return o}catch(o){throw We(`the record ${JSON.stringify(n)} cannot be read`,o)}})}function We(t,e){return new S("COR\
RUPT","the local store is damaged: "+t,{cause:e})}var si=()=>new S("NEWER","the local store was written by a newer versi\
on");async function Os(t,e,i){let[n]=await Ce(t,bt,bt),s=n??{layout:i.length,reader:e,history:""},o=()=>({deletes:[],puts:new Map(
[[bt,JSON.stringify(s)]])});if(n||await t.commit(o()),s.reader!==e)throw new S("OTHER_ACCOUNT","the local store belongs \
to another account: "+s.reader);if(!(s.layout>=0&&s.layout<=i.length))throw si();for(let r of i.slice(s.layout)){s.layout++;
let a=o();await r(t,a),await t.commit(a)}return s}var oi=t=>t.commit({deletes:[["","\uFFFF"]],puts:new Map});var O={Background:0,Followed:1,OnScreen:2},y={NoDoubt:0,Suspected:1,Restored:2},ri=t=>!/^(inbox\/|settings\/|_)/.test(t),
As=["newest","attributes","role","left","joinedMillis","hidden","hiddenAt","rewound","cleared","hiding","audience","clea\
redTo","recalled","unreached","dropped","leftAt","lostAfterMillis","muted","mutedUntilMillis","pinned","markedUnread","d\
ialogAttributes","dialog","unsent"],ai="tidemark.silent";function ce(t,e=0){return{id:t,priority:O.Background,intervals:[],
floor:1,complete:e,digest:"",announced:e,read:0,readAcked:0,delivered:e,unread:0,counted:e,stale:!1,consumed:e,activityMillis:0,
doubt:y.NoDoubt,listed:!1,fromNow:!1}}var Ve={refused:!1,unfollowable:!1,unackable:!1,unsettable:!1,resubscribed:!1},wt={...Ve,subscribed:!1,probed:!1,hiddenAsked:!1,
unaccounted:!1};function ke(t){let e=new Map(t.map(i=>[i.id,{t:i,turn:i.turn}]));return(i="")=>e.has(i)&&e.get(i).turn===
e.get(i).t.turn}var Re="broadcast",te=-1/0;function ci(t,e){return Object.assign(ce(t.id),t,{saved:e,parked:new Map,holeSince:te,
lastPush:te,wanted:[],revised:void 0,uncounted:!1,overtaken:!1,unseen:!1,previewed:0,turn:0,writing:0,returned:!1,...wt})}
var I=t=>t.doubt!==y.NoDoubt||t.fromNow||!!t.joinedMillis;function $(t){t.doubt||=y.Suspected}function xe(t,{type:e="",payload:i="",
attributes:n={}}){return{...t,type:e,payload:i,attributes:n}}var pn=t=>!t.source&&!!t.revises,kt=t=>!t.revises&&!t.silent,
di=class{constructor(e,i,n){this.config=e;this.store=i;this.account=n;this.settings="settings/"+e.user,this.inbox="inbox\
/"+e.user,this.deviceInbox=`${this.inbox}/${e.device}`}config;store;account;stats={pulls:0,differences:0,strangers:0};timelines=new Map;pending=new Set;parked=0;outbox=[];link;gateway={
modern:!1,previews:0,unfollowed:[]};listing={dialogs:!1};mutesDue=0;hearsOfMutes=!1;settings;inbox;deviceInbox;now=0;out;batch;touched=new Set;written=new Map;isFeed(e){
return e===this.inbox||!this.config.withoutPushes&&(e===Re||e===this.deviceInbox)}isConversation(e){return e.startsWith(
this.config.conversations||"conv/")}mayHaveDialog(e){return ri(e)&&!this.isFeed(e)}isSynced(e){return!!this.account.token&&
!!e.dialog?.exists}hasWholeInbox(){let e=this.timelines.get(this.inbox);return this.link.live&&(e.announced<=e.complete||
e.refused)}get reader(){return this.account.reader}change(e=""){let i=this.timelines.get(e);return i&&this.touched.add(i),
i}async create(e,i){let n=ci(ce(e,i));return n.stale=e!==this.inbox,n.unseen=!0,i===0&&(n.digest=await pt(e)),this.timelines.
set(e,n),this.touched.add(n),n}storeAccount(){this.batch.puts.set(bt,JSON.stringify(this.account))}deleteKey(e){this.batch.
puts.delete(e),this.batch.deletes.push([e,e])}emit(e){this.out.events.push(e)}wakeAt(e){this.out.wake=Math.min(e,this.out.
wake??e)}async read(e,i){let n=this.written.get(e.id),s=[],o;for(let r of gt(e.intervals,i))for(let a=r.first;a<=r.last;a++){
let d=n?.get(a)??(o??=await this.#e(e.id,a,i.last)).get(a);if(!d)throw We(`message ${a} of ${e.id} is missing`);s.push(d)}
return s}async#e(e,i,n){let s=await Ce(this.store,Ee(e,i),Ee(e,n));return new Map(s.map(o=>[u(o),o]))}async get(e,i){return R(
e.intervals,i)&&(await this.read(e,v(i,i)))[0]}async shown(e,i){return await this.get(e,i)??(u(e.newest)===i?e.newest:void 0)}put(e,i){
let n=u(i);this.written.has(e.id)||this.written.set(e.id,new Map);let s=pn(i)||this.refersToConversation(i)?xe(i,{}):i;this.
written.get(e.id).set(n,s),this.#t(e,s),e.intervals=H(e.intervals,v(n,n))}#t(e,i){let[n,s]=[u(i),u(e.newest)];!kt(i)||this.
isFeed(e.id)||n<s||n===s&&l(i.revision?.revision)<l(e.newest?.revision?.revision)||(s>0||n===e.complete)&&(e.newest=i)}refersToConversation(e){
return!!e.source&&this.isConversation(e.source.timeline??"")}drop(e,i){if(gt(e.intervals,i).length===0)return;e.intervals=
we(e.intervals,i),this.batch.deletes.push([Ee(e.id,i.first),Ee(e.id,i.last)]);let n=this.written.get(e.id);n?.forEach((s,o)=>R(
e.intervals,o)||n.delete(o))}};var ze=1e3,li=class{lastId=0;waiting=new Map;busy=new Set;greeted=!1;live=!1;listed=!1;pageToken="";unlisted=new Map;pausedUntil=te;outboxPausedUntil;ackAt;grants=0};
function M(t,e,i,n){let s=t.link,{grants:o}=s;s.busy.add(e),s.waiting.set(++s.lastId,async r=>{s.busy.delete(e),await n(
r),s.grants!==o&&mi(t)}),t.out.frames.push({id:String(s.lastId),...i})}function _(t,e){t.link.pausedUntil=Math.max(t.link.
pausedUntil,t.now+(e?.retry_after_millis||ze))}function ui(t,e){if(e?.title!=="RATE_LIMITED"&&e?.title!=="CHECK_UNAVAILA\
BLE")return _(t,e);let i=t.now+(e.retry_after_millis||ze);t.link.outboxPausedUntil=Math.max(t.link.outboxPausedUntil??te,
i)}function E(t){return!t||t.retry_after_millis!==void 0||(t.status??0)>=500||t.status===401}function Je(t,e,i){if(i?.title===
"DIVERGED")$(e);else if(i?.title==="HISTORY_CHANGED")t.link.greeted=!1,_(t,i);else if(E(i))_(t,i);else return t.emit({kind:"\
refused",timeline:e.id,reason:i?.title??""}),!0;return!1}function mi(t){let e=Object.keys(Ve);for(let i of t.timelines.values())
e.some(n=>i[n])&&Object.assign(t.change(i.id),Ve),i.audience?.tooMany&&(t.change(i.id).audience={...i.audience,tooMany:void 0})}function Cs(t,e){let i=[t].flat(),n=r=>/^(https|wss):/.test(r),s=Math.floor(Math.random()*i.length),o;return r=>{let a=i[s++%
i.length].replace(/\/$/,""),d=o&&(n(o)||!n(a))?o:a;return o=void 0,e(d,{frame(c){o=c.goodbye?.metadata?.elsewhere??o,r.frame(
c)},closed:c=>r.closed(c)})}}var Qe=class extends S{constructor(i){super(i.title??"",`${i.title}: ${i.detail}`);this.problem=
i}problem},ca=3e4,Ds=1e4,la=25e3,_s=8,Es=2**40,fi=class{constructor(e,i){this.options=e;this.owner=i;this.#g(ca),this.#a().
catch(n=>this.end(n))}options;owner;#e=new Set;#t=new Map;#n=[];#s;#i=!1;#o=Es;#r=0;#d;#c;welcome={};async#a(){let{user:e,
device:i,appVersion:n,dial:s}=this.options,o=await this.options.token?.();this.#i||(this.#s=s({frame:r=>this.#p(r),closed:r=>this.
end(r)}),this.#h({hello:{user:e,device:i,token:o,app_version:n}},r=>{if(!r.welcome)return this.end(L("the gateway has se\
nt no welcome"));this.welcome=r.welcome,this.owner.welcomed(),this.#u(Math.min(Math.max(r.welcome.heartbeat_millis??0,100),
la)),this.#v(r.welcome)}))}get dialled(){return!!this.#s}end(e){if(!this.#i){this.#i=!0,this.#e.forEach(clearTimeout),this.#s?.
close();for(let i of this.#n.splice(0))i.answered();this.owner.ended(F(e,"OFFLINE"))}}send(e){this.#i||this.#s.send(e)}call(e){
return new Promise((i,n)=>{if(this.#i)throw L();let s={request:e,answered:o=>o?i(o):n(L())};this.#n.push(s)<=_s&&this.#l(
this.#n.length-1)})}#l(e){let i=this.#n[e];i&&this.#h(i.request,n=>{this.#n.splice(this.#n.indexOf(i),1),this.#l(_s-1),i.
answered(n)})}watch(e){let i=this.#c;this.#c=e,i||this.#m()}#m(){let e=this.#c;this.#h({watch:{...e,merge_receipts:this.
welcome.merges_receipts||void 0}},({problem:i})=>{i&&E(i)?this.#f(ze,()=>this.#m()):this.#c!==e?this.#m():this.#c=void 0})}probe(){
let e=Date.now(),i=this.#s.pongTime??Ds;this.#g(i);let n=this.#h({ping:{}},({pong:s={}})=>this.#b(e,s));this.#f(i,()=>this.#t.
delete(n))}#p(e){if(this.#i)return;if(this.#r++,e.goodbye)return this.end(new Qe(e.goodbye));let i=l(e.id);if(i<Es)return this.
owner.frame(e);let n=this.#t.get(i);this.#t.delete(i),n?.(e)}#h(e,i){let n=++this.#o;return this.#t.set(n,i),this.send({
...e,id:String(n)}),n}#f(e,i){if(this.#i)return;let n=setTimeout(()=>this.#e.delete(n)&&i(),Math.min(e,2**31-1));this.#e.
add(n)}#g(e){let i=this.#r;this.#f(e,()=>this.#r===i&&this.end(L("the gateway is silent")))}#u(e){let i=Date.now()+e;this.
probe(),this.#f(e,()=>{Date.now()>i+e+Ds?this.end(L("the device has slept")):this.#u(e)})}#b(e,i){let n=Math.abs(Date.now()-
e)/2,s=this.#s.clockStep??1,o=Math.round(l(i.clock_millis)+s/2-e-n),r=Math.ceil(n+s/2)+1,a=this.#d,d=a&&Math.abs(o-a.clockOffset)>
r+a.clockError;l(i.clock_millis)&&(!a||r<=a.clockError||d)&&(this.#d={clockOffset:o,clockError:r}),this.owner.pong(!!i.cluster_available,
this.#d)}#v({expires_in_millis:e}){let{token:i}=this.options;if(e===void 0||!i)return;let n=l(e)/2,s=r=>this.#v(r?.welcome??
{expires_in_millis:String(n)}),o=async()=>this.#h({renew:await i()},s);this.#f(Math.max(n,100),()=>o().catch(()=>s()))}};var ua=1e3,Rs=3e4,pi=class{constructor(e,i){this.options=e;this.subscriber=i;let{signal:n}=this.#r;globalThis.addEventListener?.(
"online",()=>this.#d(!0),{signal:n}),globalThis.addEventListener?.("offline",()=>this.#d(!1),{signal:n}),globalThis.document?.
addEventListener("visibilitychange",()=>document.hidden||this.#c(),{signal:n}),this.#p()}options;subscriber;status={phase:"\
connecting",clusterAvailable:!1,clockOffset:0,clockError:0};#e;#t;#n=0;#s;#i=!0;#o=!1;#r=new AbortController;setOnline(e){
this.#i=e,this.#a(e?"connecting":"offline")}fail(e){this.#r.abort(),this.#a("failed",e)}watch(e){this.#s=e,this.status.phase===
"online"&&this.#e.watch(e)}async call(e){if(this.status.phase!=="online")throw L();return this.#e.call(e)}#d(e){this.#i&&
this.status.phase!=="stopped"&&this.#a(e?"connecting":"offline")}#c(){this.status.phase==="online"?this.#e.probe():this.
status.phase==="connecting"&&!this.#e&&this.#a("connecting")}#a(e,i){this.status.phase!=="failed"&&(this.#e?.end(L()),clearTimeout(
this.#t),this.#n=0,this.#l(e,i),e==="connecting"&&this.#p())}#l(e,i){this.#m({phase:e,error:i&&{reason:i.reason,message:i.
message}})}#m(e){this.status={...this.status,...e},this.subscriber.statusChanged()}#p(){let e=Date.now(),i=async()=>{try{
return await this.options.token()}catch(s){throw s instanceof ve&&queueMicrotask(()=>n.end(s)),s}},n=new fi({...this.options,
token:this.options.token&&i},{welcomed:()=>{this.#m({phase:"online",error:void 0,clusterAvailable:!0}),this.subscriber.connected(
n),this.#s&&n.watch(this.#s)},frame:s=>this.subscriber.frame(s),pong:(s,o)=>this.#m({clusterAvailable:s,...o}),ended:s=>{
this.#e=void 0,this.status.phase==="online"?this.subscriber.disconnected():this.#o||=n.dialled&&!(s instanceof Qe),Date.
now()-e>Rs&&(this.#n=0),this.#h(s)}});this.#e=n}#h(e){if(e instanceof ve)return this.#l("stopped",e);let i=e instanceof Qe?
e.problem:void 0;if(i?.title==="REPLACED"&&this.#o)this.#o=!1;else if(!E(i)||i?.status===401&&!this.options.token)return this.#l(
"stopped",e);let n=Math.random()*Math.min(ua*2**this.#n++,Rs);this.#l("connecting",e),this.#t=setTimeout(()=>this.#p(),i?.
retry_after_millis??n)}};var hi="REVISION_CONFLICT";async function Is(t,e){let i={...e};return(await t.shown(t.timelines.get(i.timeline),i.target))?.
silent&&(i.attributes={[ai]:"",...i.attributes}),t.config.overwritingEdits||(i.expectedRevision??=await hn(t,i)),i}var Us=(t,e)=>t.
expectedRevision!==void 0&&t.timeline===e.timeline&&t.target===e.target;async function hn(t,e){let i=await t.shown(t.timelines.
get(e.timeline),e.target),n=t.outbox.filter(s=>s.state==="sent"&&Us(s,e));return i&&Math.max(l(i.revision?.revision),...n.
map(s=>s.expectedRevision+1))}function qs(t,e){for(let i of t.outbox)!Us(e,i)||i.order<=e.order||i.state!=="queued"||i.expectedRevision===
e.expectedRevision&&(i.expectedRevision++,t.batch.puts.set(yt(i.order),JSON.stringify(i)))}var Ye="DIVERGED",yn=256,wn=(t=[],e)=>t.filter(i=>i!==e),js=(t,e)=>[...wn(t,e),e].slice(-yn),gn=(t,e)=>de(e?.sender)===t.
config.user,bn=class{constructor(e,i,n,s){this.r=e;this.t=i;this.equal=n;this.first=s}r;t;equal;first;recalls=[];writes=[];#e=new Map;#t=new Map;async takeEntry(e){
let{r:i,t:n}=this,s=u(e.revises);this.#e.set(u(e),e),this.#t.has(s)||this.#t.set(s,l(e.revises.revision)-1),!(!e.revises.
redacted||!gn(i,e)||s<this.first||R(n.intervals,s))&&this.recalls.push({...await vn(i,n,s),reason:s>this.equal?Ye:""})}async takeMessage(e){
let{r:i,t:n,equal:s}=this,o=u(e),r=this.#e.get(u(e.revision));if(o<=s&&u(e.revision)<=s)return;if(e.revision?.redacted){
if(!gn(i,e)&&!gn(i,r))return;o<=s?this.recalls.push(await vn(i,n,o)):this.#n(e);return}let{type:a,payload:d,attributes:c}=e,
g={timeline:n.id,type:a,payload:d,attributes:c,maybe:!0,restored:gi(n)};if(o>s&&e.sender===i.reader)this.writes.push({...g,
kind:"append",id:e.message_id,clientTime:e.client_time});else if(o<=s&&r?.sender===i.reader){let b=i.config.overwritingEdits?
void 0:this.#t.get(o)??0;this.writes.push({...g,kind:"edit",id:r.message_id,target:o,expectedRevision:b})}}#n(e){this.writes=
this.writes.filter(i=>i.id!==e.message_id),e.sender!==this.r.reader&&(this.t.recalled=js(this.t.recalled,e.message_id))}async adapt(e){
let{r:i,equal:n}=this,s=await i.get(this.t,e.target);if(!s||e.reason===Ye)return;if(e.target>n&&e.kind==="recall")return this.#n(
s),G(i,e);if(e.reason)return;let o=this.writes.find(a=>a.target===e.target||a.kind==="append"&&a.id===s.message_id),r=this.#t.
get(e.target);if(e.target>n&&o)Object.assign(o,{type:e.type,payload:e.payload,attributes:e.attributes}),G(i,e);else if(e.
target<=n&&r!==void 0){if(this.writes=this.writes.filter(a=>a!==o),e.expectedRevision===void 0)return;e.expectedRevision=
r+Math.max(0,e.expectedRevision-l(s.revision?.revision)),Ze(i,e)}}};async function Xe(t,e,i,n){let s=new bn(t,e,i,n),o=(await t.
read(e,v(Math.max(1,n)))).filter(r=>!r.source);for(let r of o)u(r)>i&&u(r.revises)>0&&await s.takeEntry(r);for(let r of o)
r.revises||await s.takeMessage(r);for(let r of t.outbox)r.timeline===e.id&&r.target>0&&r.state!=="sending"&&r.state!=="s\
ent"&&await s.adapt(r);return[...s.recalls,...s.writes]}async function vn(t,e,i){return{kind:"recall",id:await ht(`${t.reader}\
 ${t.account.history} ${i}
`),timeline:e.id,target:i,restored:!0}}function kn(t,e,i){for(let n of t.outbox)n.timeline!==e.id||n.state==="sending"||
n.reason===Ye||(n.state==="sent"?G(t,n):n.target>i&&le(t,n,Ye))}function Ie(t,e,i,n=""){let s=t.outbox.filter(o=>o.timeline===
e.id&&et(o)&&i.length>0);for(let o of i){if(Te(t,e.id,o.id))continue;let r=St(t,o);r.maybe=!!o.maybe,o.restored&&(r.restored=
!0),o.reason||n?le(t,r,o.reason||n):Se(t,r)}for(let o of s){let r=xn(t);G(t,o),o.order=r,t.outbox.push(o),Se(t,o)}}async function Ns(t,e,i){
e.recalled?.includes(i.message_id)&&(e.recalled=wn(e.recalled,i.message_id),i.revision?.redacted||Ie(t,e,[await vn(t,e,u(
i))]))}function Ls(t,e){return!!t.restored&&t.kind==="recall"&&(e?.title==="REDACTED"||e?.title==="MESSAGE_NOT_FOUND")}function Fs(t,e,i){
t.floor=Math.min(t.floor,Math.max(1,i)),t.clearedTo&&t.clearedTo<=e+1?(t.cleared=t.clearedTo,t.floor=Math.max(t.floor,t.
clearedTo),t.hiddenAt===t.clearedTo&&(t.hiding=!0)):t.clearedTo=void 0,t.hiddenAsked=!1,t.hiding||(t.hiddenAt=void 0)}function xt(t,e,i){
!i&&!t.account.quit?.includes(e)||(t.account.quit=(i?js:wn)(t.account.quit,e),t.storeAccount())}async function Bs(t){for(let e of t.
account.quit??[])if(t.timelines.get(e)?.listed){if(t.account.missed)xt(t,e,!1);else if(t.account.restored){let i=await ht(
`${t.reader} ${t.account.history}
`);Te(t,e,i)||St(t,{kind:"leave",id:i,timeline:e})}}t.account.restored&&(t.account.restored=void 0,t.storeAccount())}function Hs(t){
let e=t.timelines.get(t.inbox);return!t.account.restored||t.hasWholeInbox()&&(e.doubt===y.NoDoubt||e.refused)}var ma=256,bi=t=>t.config.user+"#tidemark.hidden";function $s(t,e){e>t.read||(t.read=e-1,t.readAcked=Math.min(t.readAcked,
t.read),t.rewound=!0,t.uncounted=!0)}async function Sn(t,e,i){let n=Math.max(e.complete,u(e.newest))+1;n>e.floor&&(e.cleared=
n,e.clearedTo=n,yi(e),await q(t,e,n)),i&&(e.hiddenAt=e.floor,e.hiding=!0)}var Tt=t=>!t.unackable&&(t.read>t.readAcked||!!t.
rewound||!!t.cleared);function Tn(t,{timeline:e="",floor_seq_id:i}){let n=t.timelines.get(e);n&&l(i)>(n.hiddenAt??0)&&(t.
change(e).hiddenAt=l(i))}async function Mn(t,e){let i=e.receipt;if(i.reader===bi(t))return Tn(t,i);if(i.reader===t.config.
user){let n=t.change(i.timeline);n&&l(i.read_seq_id)<n.readAcked&&(n.stale=!0,n.overtaken=!0),n?await Pn(t,n,l(i.read_seq_id),
l(i.floor_seq_id)):wi(t)}t.emit({kind:"news",frame:e})}async function Pn(t,e,i,n){e.rewound||(e.readAcked=Math.max(e.readAcked,
i),i>e.read&&(e.read=i,e.uncounted=!0,e.overtaken=!0)),await q(t,e,n)}function vi(t,e,i){let n={"ack stored":t.reader,"a\
ck read":t.config.user,hide:bi(t)}[e],s=e==="ack read"&&!!i[0].rewound,o=i.filter(c=>e!=="ack read"||!!c.rewound===s).slice(
0,ma),r=ke(o),a=o.map(c=>pa(c,e)),d={reader:n,partial_success:!0,items:a,...s&&{rewind:s}};M(t,e==="hide"?"ack read":e,{
ack:d},c=>{if(!c.ack&&(e!=="hide"||E(c.problem)))return _(t,c.problem);let g=new Map(c.ack?.failed?.map(b=>[b.timeline,b.
error?.reason]));for(let[b,k]of o.entries())e!=="ack stored"&&t.listing.dialogs&&!g.has(k.id)&&fa(t,k.id),r(k.id)&&(t.change(
k.id),g.has(k.id)?(k.unackable||=g.get(k.id)!=="TIMELINE_NOT_FOUND",g.get(k.id)!=="PERMISSION_DENIED"&&$(k)):k.unackable||
ha(k,e,a[b],s))})}function fa(t,e){let i=t.change(e);!i||!t.mayHaveDialog(e)||(i.uncounted=!0,(!i.dialog?.exists||i.dialog.
markedUnread&&i.unsent?.markedUnread===void 0)&&ue(t))}function pa(t,e){if(e==="ack stored")return{timeline:t.id,delivered_seq_id:String(
t.complete)};if(e==="hide")return{timeline:t.id,floor_seq_id:String(t.hiddenAt)};let i={timeline:t.id};return(t.rewound||
t.read>t.readAcked)&&(i.read_seq_id=String(t.read)),!t.rewound&&t.cleared&&(i.floor_seq_id=String(t.cleared)),i}function ha(t,e,i,n){
let s=l(i.read_seq_id),o=l(i.floor_seq_id);e==="ack stored"?t.delivered=Math.max(t.delivered,Math.min(l(i.delivered_seq_id),
t.complete)):e==="hide"?o>=(t.hiddenAt??0)&&(t.hiding=void 0):(t.readAcked=Math.max(t.readAcked,Math.min(s,t.read)),n&&s<=
t.read&&(t.rewound=void 0,t.readAcked=s),o>=(t.cleared??0)&&(t.cleared=void 0))}function T(t,e,i){if(!t)throw new S("INVALID_ARGUMENT",`${e} ${i}`)}function Pt(t,e,i){T(typeof e=="string"&&!/\p{Cs}/u.
test(e),t,"must be valid Unicode"),T(V(e).length<=i,t,`must have at most ${i} bytes`)}function Mt(t,e,i){T(/^\P{Cc}+$/u.
test(e),t,"must not be empty, or contain control characters"),Pt(t,e,i)}var On=t=>Mt("timeline",t,320),Gs=t=>/^[^\p{Cc}\p{Cs}]+$/u.
test(t)&&V(t).length<=320;function J(t,e){T(Number.isSafeInteger(e)&&e>=0,t,"must be a whole number, and not negative")}
function Ks({user:t,device:e,maxBehind:i=0}){Mt("user",t,255),T(!/#|^_|^role:/.test(t),"user",'must not contain "#", or \
begin with "_" or "role:"'),Mt("device",e,64),Mt("user#device",`${t}#${e}`,255),J("maxBehind",i)}function Ws(t){let{kind:e,
id:i,timeline:n,target:s=0,type:o,payload:r,attributes:a,clientTime:d,expectedRevision:c}=t;On(n),Mt("message_id",i,255),
Pt("type",o??"",255),T(ft(r??"")<=262144,"payload","must have at most 256 KiB");let g=Object.entries(a??{}).flat();for(let ee of[
...g,g.join("")])Pt("attributes",ee,4096);T(a?.[""]===void 0,"attributes","must not have an empty key"),T(!d||/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d{1,9})?(Z|[+-]\d\d:\d\d)$/.
test(d)&&!isNaN(Date.parse(d)),"client_time","must be in RFC 3339"),J("target",s);let k=e==="edit"||e==="recall",Z=k?s>0:
(e==="append"||e==="leave")&&s===0;T(Z,"kind","must be append or leave without a target, or edit or recall with one"),c!==
void 0&&(T(k,"expectedRevision","goes with an edit or a recall only"),J("expectedRevision",c))}var ga=9223372036854,ba=1024,va=100;function W(t,e){let i=Object.entries(t??{}).filter(([n,s])=>s!==void 0&&!e?.(n,s));return i.
length>0?Object.fromEntries(i):void 0}function An(t,e){let i=typeof e.muted=="boolean"?e:t;return W({...t,muted:i?.muted,
mutedUntilMillis:i?.mutedUntilMillis||void 0,pinned:e.pinned??t?.pinned,markedUnread:e.markedUnread??t?.markedUnread,attributes:W(
{...t?.attributes,...e.attributes})})}function ya(t,e){let i={...t,attributes:W(t?.attributes,(n,s)=>e.attributes?.[n]===
s)};return i.muted===e.muted&&i.mutedUntilMillis===e.mutedUntilMillis&&(i.muted=i.mutedUntilMillis=void 0),i.pinned===e.
pinned&&(i.pinned=void 0),i.markedUnread===e.markedUnread&&(i.markedUnread=void 0),W(i)}function Me(t={},e){if(!e)return t;
let i=An(t,e),n=e.muted===void 0?t.timed:void 0;return W({...i,timed:n,attributes:W(i?.attributes,s=>e.attributes?.[s]===
"")})??{}}function Vs(t,e,i){let n=t.timelines.get(e),s=i.mutedUntilMillis??0;T(!!n&&!n.left&&t.mayHaveDialog(e),"timeli\
ne","must be a conversation that the user has"),T(s===0||!!i.muted,"mutedUntilMillis","goes only with muted set to true");
let o=Number.isInteger(s)&&s>=0&&s<=ga;T(o,"mutedUntilMillis","must be a whole number, and between 1970 and 2262");let r=An(
n.unsent,i);if(!W(i.attributes))return r;T(i.attributes[""]===void 0,"attributes","must not have an empty key");let a=Object.
entries(Me(n.dialog,r).attributes??{}).flat();for(let d of[a,Zs(e,r).remove_attributes])for(let c of[...d,d.join("")])Pt(
"attributes",c,ba);return r}function yi(t){t.markedUnread&&(t.unsent=An(t.unsent,{markedUnread:!1}))}function Ot(t,{kind:e="\
append",timeline:i,type:n}){if(!(e!=="append"||i!==t.settings||!n?.startsWith("mute/")))return t.timelines.get(n.slice(5))}
var At=({payload:t})=>({muted:t===re("true")});function zs(t,e){let i=Ot(t,e);i&&(t.change(i.id).unsent=W({...i.unsent,muted:void 0,
mutedUntilMillis:void 0}))}function Js(t,e){return t.outbox.filter(i=>!i.reason&&i.state!=="sent"&&Ot(t,i)===e).map(At).
at(-1)}function Dn(t,e){let i=Ot(t,e);!i||e.state==="sending"||(t.mutesDue=0,e.state==="sent"&&(!t.account.token||i.dialog?.
exists&&!e.maybe)&&(t.change(i.id).dialog=Me(i.dialog,At(e))))}function Qs(t,e){if(e.left)return{};let i=W(Me(Me(e.dialog,
Js(t,e)),e.unsent),(n,s)=>!s)??{};return!i.mutedUntilMillis||i.timed&&t.hearsOfMutes||(i.mutedUntilMillis>t.now?t.mutesDue=
Math.min(t.mutesDue,i.mutedUntilMillis):i.muted=i.mutedUntilMillis=void 0),i}function Ys(t){let e=!!(t.link&&t.listing.synced);
if(!(t.now<t.mutesDue&&e===t.hearsOfMutes)){t.hearsOfMutes=e,t.mutesDue=1/0;for(let i of t.timelines.values()){let n=Qs(
t,i);(n.muted!==i.muted||n.mutedUntilMillis!==i.mutedUntilMillis)&&t.change(i.id)}}}function Xs(t,e){let{muted:i,mutedUntilMillis:n,
pinned:s,markedUnread:o,attributes:r,hiddenBefore:a=0}=Qs(t,e);Object.assign(e,{muted:i,mutedUntilMillis:n,pinned:s,markedUnread:o});
let d=W(r);JSON.stringify(d)!==JSON.stringify(e.dialogAttributes)&&(e.dialogAttributes=d),e.listed||=t.isSynced(e)&&!e.left,
e.hidden=Math.max(e.hiddenAt??0,a)>=e.floor&&!e.newest&&e.unread===0||void 0}function Zs(t,e){return{timeline:t,muted:e.
muted,pinned:e.pinned,marked_unread:e.markedUnread,muted_until:e.mutedUntilMillis?new Date(e.mutedUntilMillis).toISOString():
void 0,set_attributes:Me({},e).attributes,remove_attributes:Object.keys(e.attributes??{}).filter(i=>!e.attributes[i]).sort(
z)}}function eo(t,e){return t.listing.dialogs&&!e.unsettable&&!Tt(e)&&!Js(t,e)}function to(t,e){let i=e.slice(0,va).map(
o=>[o,o.unsent]),n=ke(e),s={user:t.config.user,partial_success:!0,updates:i.map(([o,r])=>Zs(o.id,r))};M(t,"ack read",{update_dialogs:s},
({update_dialogs:o,problem:r})=>{if(ki(r))return xi(t);if(!o&&E(r))return ui(t,r);for(let[a,d]of i){let c=r?.title??o?.failed?.
find(g=>g.timeline===a.id)?.error?.reason;t.change(a.id)===a&&(!c||n(a.id))&&wa(t,a,d,c)}})}function wa(t,e,i,n){if(n?t.
emit({kind:"refused",timeline:e.id,reason:n}):e.dialog=Me(e.dialog,i),!n&&i.mutedUntilMillis&&ue(t),n==="PERMISSION_DENI\
ED"){e.unsettable=!0;return}e.unsent=ya(e.unsent,n&&i.attributes?{attributes:i.attributes}:i)}var ka=8,xa=131072;function Te(t,e,i){return t.outbox.find(n=>n.timeline===e&&n.id===i)}var xn=t=>(t.outbox.at(-1)?.order??
0)+1;function St(t,e){let{kind:i,id:n,timeline:s,target:o=0,type:r="",payload:a="",attributes:d,clientTime:c=""}=e,g={kind:i,
id:n,timeline:s,target:o,type:r,payload:a,attributes:{...d},clientTime:c,order:xn(t),state:"queued",seqId:0,reason:"",attempts:0,
sinceMillis:t.now,maybe:!1};return e.expectedRevision!==void 0&&(g.expectedRevision=e.expectedRevision),t.outbox.push(g),
Ue(t,g,"queued"),g}function Ze(t,e){t.batch.puts.set(yt(e.order),JSON.stringify(e))}function Ue(t,e,i){e.state=i,i==="se\
nt"&&qs(t,e),Dn(t,e),Ze(t,e),t.emit({kind:"outbox",timeline:e.timeline,operation:{...e}})}var Se=(t,e)=>Ue(t,e,e.maybe?"\
unknown":"queued");function le(t,e,i){e.reason=i,Ue(t,e,e.maybe?"unknown":"rejected")}function G(t,e){t.outbox=t.outbox.
filter(i=>i!==e),e.state!=="sent"&&Dn(t,e),t.deleteKey(yt(e.order)),t.emit({kind:"removed",timeline:e.timeline,operation:{
...e}})}async function io(t,e,i){let n=Te(t,e.id,i.message_id);n&&n.state!=="sent"&&(n.maybe||n.state==="sending")&&i.sender===
t.reader&&await Sa(n,i)&&(n.seqId=u(i),n.reason="",delete n.detail,tt(n)&&En(e),Ue(t,n,"sent")),it(t,e)}async function Sa(t,e){
if(t.target!==u(e.revises))return!1;let i=xe({sender:e.sender,client_time:t.clientTime},t);return t.kind!=="append"||await ye(
e)===await ye(i)}function it(t,e){for(let i of t.outbox)i.timeline===e.id&&i.state==="sent"&&i.seqId<=e.complete&&G(t,i)}
function no(t){for(let e of t.outbox)e.state==="sent"&&(e.seqId=0,e.maybe=!0,Se(t,e))}function _n(t){t.link=void 0;for(let e of t.
timelines.values())e.writing=0;for(let e of t.outbox)e.state==="sending"&&(e.maybe=!0,Se(t,e))}var et=t=>!t.reason&&(t.state===
"queued"||t.state==="unknown");function so(t){let{maxAttempts:e=0,maxAgeMillis:i=0}=t.config;for(let n of t.outbox.filter(
et)){let s=n.sinceMillis+i;e>0&&n.attempts>=e||i>0&&t.now>=s?le(t,n,"GAVE_UP"):i>0&&t.wakeAt(s)}}function oo(t){let e=t.
link.outboxPausedUntil;if(e!==void 0&&t.now<e)return t.wakeAt(e);let i=t.outbox.filter(s=>s.state==="sending"),n=new Set(
i.map(s=>s.timeline));for(let s of t.outbox){let o=t.timelines.get(s.timeline),r=o.doubt!==y.NoDoubt&&!o.refused&&!o.left;
if(!et(s)||r||n.has(o.id))continue;if(s.kind==="leave"&&!t.gateway.modern){le(t,s,"UNSUPPORTED");continue}if(Si(s)){o.left||
o.refused||!t.gateway.modern?le(t,s,Dt):n.add(o.id);continue}let a=i.reduce((d,c)=>d+ft(c.payload),ft(s.payload));if(i.length>=
ka||i.length>0&&a>xa)return;i.push(s),n.add(o.id),s.attempts++,Ue(t,s,"sending"),Ta(t,o,s)}}function Ta(t,e,i){tt(i)&&e.
writing++,M(t,"outbox",Ma(t,i),n=>{let s=t.timelines.get(e.id)!==e;tt(i)&&!s&&(e.writing--,t.pending.add(e),n.problem||ro(
t,e,n.append)),Pa(t,i,n)})}function Ma(t,e){if(e.kind==="leave")return{set_participants:{timeline:e.timeline,remove:[t.config.
user]}};let i={timeline:e.timeline,message_id:e.id,sender:t.reader},n={type:e.type,payload:e.payload,attributes:e.attributes};
if(e.kind==="append")return{append:{...i,...n,client_time:e.clientTime||void 0,fan_out:{recipients:!0}}};let s=e.kind===
"edit"?{content:n}:{redact:!0},o=e.expectedRevision!==void 0&&{expected_revision:String(e.expectedRevision)};return{revise:{
...i,seq_id:String(e.target),...s,...o}}}function Pa(t,e,{append:i,revise:n,set_participants:s,problem:o}){if(e.state!==
"sending")return;let r=u(i??n);if(s)xt(t,e.timeline,!0),Ue(t,e,"sent"),G(t,e);else if(Ls(e,o))G(t,e);else if(r>0){let a=t.
change(e.timeline);e.seqId=r,a.announced=Math.max(a.announced,r),Ue(t,e,"sent"),it(t,a)}else E(o)?(e.maybe||=o?.retry_after_millis===
void 0||o.title==="OUTCOME_UNKNOWN",ui(t,o),Se(t,e)):(e.maybe&&=o?.title!=="MESSAGE_ID_CONFLICT"&&o?.title!==hi,o?.detail&&
(e.detail=o.detail),le(t,e,o?.title??""))}var Dt="PARTICIPANTS_CHANGED",Oa=400,tt=t=>t.kind==="append"||t.kind==="edit",Si=t=>!!t.restored&&tt(t)&&et(t),gi=t=>!!(t.
role||t.left||t.audience?.exists);function En(t){t.audience?.outdated||(t.audience={...t.audience,outdated:!0})}function ro(t,e,i){
let n=e.audience??{},s=i?.inboxes?l(i.recipients_version):0;if(s>0&&s!==n.version){t.change(e.id).audience={exists:!0,version:s,
outdated:!0};return}let o=s===0||!n.hash;o!==!!n.outdated&&(t.change(e.id).audience={...n,outdated:o})}function ao(t,e){
return t.gateway.modern?gi(e)&&e.audience?.outdated&&!e.audience.tooMany&&e.writing===0?!0:t.outbox.some(i=>i.timeline===
e.id&&Si(i)):!1}function co(t,e){let{turn:i}=e,n={timeline:e.id,page_size:Oa};M(t,"audience",{list_participants:n},async({
list_participants:s,problem:o})=>{!s&&E(o)?(t.link.greeted=!1,_(t,o)):e.turn===i&&e.doubt!==y.Restored&&await Aa(t,t.change(
e.id),s)})}async function Aa(t,e,i){let n=await Da(i),s=t.outbox.filter(r=>r.timeline===e.id&&Si(r)),o=e.audience?.hash?
e.audience.hash===n:!s.some(r=>r.maybe);for(let r of s)delete r.restored,o?Ze(t,r):le(t,r,Dt);e.audience={...e.audience,
hash:n,tooMany:!n,outdated:e.writing>0},l(i?.conversation?.count)>0&&!i?.conversation?.fan_out&&(e.audience.version=0)}async function Da(t){
if(!t||t.next_page_token)return"";let e=(t.participants??[]).map(i=>`${i.user} ${l(i.first_seq_id)} ${D(i.joined_at)}
`);return ht(e.join("")||String(l(t.recipients_version)))}function lo(t){for(let e of t.outbox){let i=t.timelines.get(e.
timeline);!tt(e)||e.reason||!gi(i)||((e.maybe||e.state==="sending")&&En(i),e.restored=!0,Ze(t,e))}for(let e of t.timelines.
values())e.audience&&={exists:!!e.audience.exists,hash:!e.audience.outdated&&e.audience.hash||""}}var uo=256,Cn=t=>t.intervals.length>0||!!t.newest;function ie(t,e){e>t.complete&&(t.unreached=Math.max(t.unreached??0,e))}
function mo(t,{missed_seq_id:e="",recalls:i}={}){/^\d{1,15}$/.test(e)&&ie(t,l(e)),i==="none"&&ie(t,t.complete+1)}async function fo(t,e){
let i=(e.unreached??0)>e.complete;e.left&&i&&Cn(e)&&(e.dropped=!0,await q(t,e,Math.max(e.complete,u(e.newest))+1)),(e.left||
!i)&&(e.unreached=void 0)}async function po(t,e,i){let{source:n,revises:s}=i,o=!1;for(let r=u(i)-1;!o&&r>=(e.intervals[0]?.
first??1/0);r-=uo)for(let a of await t.read(e,v(Math.max(1,r-uo+1),r)))if(a.source?.timeline===n?.timeline){if(o||=u(a.source)<=
u(s),u(a.revises)===u(s))t.put(e,xe(a,{}));else if(u(a.source)===u(s)&&!a.revision?.redacted){let d=xe(a,{});d.revision=
{revision:s?.revision,time:i.server_time,seq_id:n?.seq_id,redacted:!0,original_content_hash:await ye(a)},t.put(e,d),t.emit(
{kind:"revised",timeline:e.id,old:a,new:d})}}}var go=64,nt={with_previews:!0,max_bytes:262144};function bo(t,e){u(e.newest)<e.floor&&(e.newest=void 0),e.newest!==e.saved?.
newest&&(e.newest?t.batch.puts.set(vt(e.id),JSON.stringify(e.newest)):t.deleteKey(vt(e.id)))}var ho=(t,e)=>JSON.stringify(
t)===JSON.stringify(e);async function vo(t,e,i){if(!i.preview)return;let n=i.preview.newest??void 0,s=Object.keys(i.preview.
attributes??{}).length>0?i.preview.attributes:void 0;ho(e.attributes,s)||(e.attributes=s),e.unseen=e.overtaken||l(i.last_seq_id)<
e.complete,!e.unseen&&(e.previewed=l(i.last_seq_id),e.activityMillis=Math.max(e.activityMillis,D(n?.server_time)),ho(e.newest,
n)||(e.newest=n),await yo(t,e,i))}function _t(t){t.newest=void 0,t.unseen=!0,t.stale=!0}var qe=t=>t.gateway.modern&&t.gateway.
previews>0;var _a={quiet:100,age:1e3},Ea={quiet:500,age:5e3},Ca=256,Ra=64,Ia=1e3,Ua=["SYNC_PRIORITY_LOW","SYNC_PRIORITY_NORMAL","SY\
NC_PRIORITY_HIGH"];function Rn(t){return t.wanted.length>0&&(t.wanted=t.intervals.reduce(we,t.wanted)),t.wanted}function qa(t){
let e=Rn(t),i=t.complete+1;for(let[n,{derived:s}]of[...t.parked].sort(([o],[r])=>o-r))s||(e=H(e,v(i,n-1)),i=n+1);return H(
e,v(i,t.announced)).slice(0,Ra)}function ja(t){let{quiet:e,age:i}=t.priority===O.OnScreen?_a:Ea;return t.wanted.length>0?
te:Math.min(t.lastPush+e,t.holeSince+i)}function wo(t,e){let i=e.reduce((r,a)=>Math.min(r,ja(a)),1/0);if(t.now<i)return t.
wakeAt(i);let n=e.slice(0,Ca),s=n.map(r=>{let a=qa(r);return r.revised=void 0,{timeline:r.id,after_seq_id:String(a[0].first-
1),priority:Ua[r.priority],only:a.map(d=>({first:String(d.first),last:String(d.last)}))}});t.stats.pulls++;let o=ke(n);M(
t,"pull",{sync:{reader:t.config.user,limit:Ia,have:s}},async({sync:r,problem:a})=>{if(r)return Na(t,n,o,r);let d=n.find(
({id:c})=>c===a?.metadata?.timeline);if(!d)return _(t,a);o(d.id)&&(a?.title==="PERMISSION_DENIED"&&await Et(t,t.change(d.
id))||(d.refused=Je(t,t.change(d.id),a)))})}async function Na(t,e,i,n){Pe(t,n.history);let s=new Map(n.timelines?.map(o=>[
o.timeline?.timeline,o]));for(let o of e){if(!i(o.id))continue;let r=s.get(o.id),a=t.change(o.id).floor;if(I(o))continue;
await q(t,o,Math.max(l(r?.timeline?.first_seq_id),l(r?.cursor?.floor_seq_id)));let d=r?.messages??[];await ko(t,o,d,r?.previous_digest);
for(let c of d)await Ti(t,o,{message:c});d.length===0&&o.floor===a&&!(r??n).has_more&&$(o)}}var Mi=(t,e)=>!!t.config.maxBehind&&(t.isConversation(e.id)||e.id===t.inbox);function Ct(t,e,i){return Mi(t,e)&&!I(e)&&i-
e.complete>t.config.maxBehind}function xo(t,e){return e.priority===O.Background||e.subscribed||e.probed||t.isFeed(e.id)?
!1:e.complete===0||!!e.joinedMillis||Mi(t,e)}async function So(t,e){t.emit({kind:"skipped",timeline:e.id,from:e.complete+
1,to:e.announced}),e.id===t.inbox?ot(t,!0):(t.drop(e,v(1)),e.stale||=e.counted<e.announced,e.previewed<e.announced&&_t(e)),
e.turn++,e.wanted=[],st(t,e),await In(t,e,e.announced)}async function In(t,e,i){i>e.complete&&(e.complete=i,e.delivered=
i,e.consumed=i,e.announced=Math.max(e.announced,i),e.counted=Math.max(e.counted,i),e.digest="",it(t,e)),await me(t,e)}async function To(t,e,i,n,s){let o=D((await t.get(e,n))?.server_time)||+s;for(let r of t.timelines.values()){let a=r.left&&
r.leftAt||1/0;r.doubt!==y.Restored||t.isFeed(r.id)||a<=i||(t.change(r.id).leftAt=void 0,o&&a>n&&(r.lostAfterMillis=Math.
min(o,r.lostAfterMillis??o)))}U(t)}var Mo=t=>t.left&&t.doubt===y.Restored&&!t.leftAt;async function Rt(t,e,i){if(!e.lostAfterMillis)
return;let n=(await t.read(e,v(1,i-1))).find(o=>D(o.server_time)>e.lostAfterMillis);if(!n)return;e.lostAfterMillis=void 0;
let s=await Xe(t,e,u(n)-1,1);Ie(t,e,s.filter(o=>o.kind!=="recall"),Dt)}var La=900;async function Fa(t,e){let i=new Map([[e.complete+1,await pt(e.id)]]);e.complete>0&&e.digest&&i.set(e.complete,
e.digest);let n=e.intervals[0]?.first??1/0;for(let r=0,a=e.complete+1;a>n;r=Math.max(1,2*r)){a=Math.max(e.complete-r,n);
let d=await t.get(e,a);d&&i.set(a,d.digest)}let s=e.between?await t.read(e,e.between):[],o=Math.floor(s.length/La)+1;for(let[
r,a]of s.entries())(r%o===0||r===s.length-1)&&i.set(u(a),a.digest);return[...i].sort(([r],[a])=>r-a).map(([r,a])=>({seq_id:String(
r),digest:a}))}function Un(t,e){let i=l(e.differs_at_seq_id);return i>0&&i<=t.complete||l(e.timeline?.last_seq_id)<t.complete}
function Ba(t,e){let i=l(e.equal_to_seq_id),n=Math.max(1,l(e.timeline?.first_seq_id)),s={first:Math.max(i,n),last:l(e.differs_at_seq_id)},
o=s.first!==t.between?.first||s.last!==t.between.last,r=gt(t.intervals,{first:Math.max(i+1,n),last:s.last-1});return t.between=
Un(t,e)&&o&&r.length>0?s:void 0,!!t.between}async function Po(t,e){let i=await Fa(t,e),{announced:n,complete:s,turn:o}=e;
M(t,"verify",{verify:{timeline:e.id,points:i}},async({verify:r,problem:a})=>{if(e.turn!==o||t.change(e.id).complete!==s||
a?.title==="PERMISSION_DENIED"&&await Et(t,e))return;let d=a?.title==="TIMELINE_NOT_FOUND";!r&&!d&&a?.title!=="MESSAGE_N\
OT_FOUND"?e.refused=Je(t,e,a):(!r||!Ba(e,r))&&await Ha(t,e,r,d,n)})}async function Ha(t,e,i,n,s){if(e.id===t.inbox&&e.doubt===
y.Restored){let o=i?Un(e,i):n,r=l(i?.timeline?.first_seq_id),a=l(i?.equal_to_seq_id),d=Math.max(a,r>=e.floor?r-1:0);await To(
t,e,a,o?d:e.complete,o)}n?await Ga(t,e,s):i?await $a(t,e,i,s):await q(t,e,e.complete+2),e.doubt=y.NoDoubt,e.lostAfterMillis=
void 0,await me(t,e)}async function $a(t,e,i,n){if(e.fromNow)return;let s=l(i.timeline?.first_seq_id),o=l(i.timeline?.last_seq_id),
r=l(i.equal_to_seq_id);if(r===0&&await Rt(t,e,s),e.lostAfterMillis=void 0,Un(e,i)){let a=R(e.intervals,e.complete),d=Math.
min(Math.max(r,a?a.first-1:e.complete),o);t.stats.differences++,t.emit({kind:"diverged",timeline:e.id,from:e.complete,to:d});
let c=await Xe(t,e,r,s);await Do(t,e,r,d),kn(t,e,r),Ie(t,e,c)}else e.doubt===y.Restored&&Ie(t,e,await Xe(t,e,e.complete,
s));e.complete>0&&!R(e.intervals,e.complete)&&(e.digest=""),e.doubt===y.Restored&&(fe(t,e),await Ao(t,e,e.complete),_t(e),
Fs(e,r,s),e.read=Math.min(e.read,e.complete),e.readAcked=e.delivered=0,Oo(t,e)),e.announced===n&&(fe(t,e),e.announced=e.
complete),e.announced=Math.max(e.announced,o),await q(t,e,s)}function Oo(t,e){e.counted=e.complete,e.uncounted=!0,e.stale=
e.id!==t.inbox,e.subscribed=e.unackable=!1}async function Ga(t,e,i){e.complete===0&&e.role&&t.emit({kind:"deleted",timeline:e.
id,from:0}),await qn(t,e,i),e.role&&await It(t,e)}async function qn(t,e,i){e.complete>0&&t.emit({kind:"deleted",timeline:e.
id,from:e.complete}),e.left&&await Rt(t,e,e.complete+1);let n=e.announced;for(let o of["rewound","hiding","hiddenAt","jo\
inedMillis","attributes"])e[o]=void 0;e.clearedTo=void 0;let s=e.doubt===y.Restored&&!e.left?await Xe(t,e,0,1):[];await Do(
t,e,0,0),kn(t,e,0),Ie(t,e,s.filter(o=>o.kind==="append"),"TIMELINE_NOT_FOUND"),e.floor=1,e.stale=e.listed=!1,n!==i&&(e.announced=
n)}async function Ao(t,e,i){if(e.id!==t.inbox)for(let n of await t.read(e,v(1))){if(n.source||u(n.revision)<=i)continue;
let s=v(u(n),u(n));t.drop(e,s),e.wanted=H(e.wanted,s)}}async function Do(t,e,i,n){t.drop(e,v(i+1)),await Ao(t,e,i),_t(e),
(e.cleared??0)>n+1&&(e.cleared=void 0),(e.hiddenAt??0)>n+1&&(e.hiddenAt=void 0,e.hiding=void 0),fe(t,e),e.complete=e.announced=
n,e.digest=n===0?await pt(e.id):(await t.get(e,n))?.digest??"";for(let s of["read","readAcked","delivered","consumed"])e[s]=
Math.min(e[s],n);e.floor=Math.min(e.floor,n+1),e.wanted=we(e.wanted,v(n+1)),Oo(t,e)}var Ka=200,Wa=256;function Va(t){let e=new Map;for(let i of[...t.pending].sort((n,s)=>s.priority-n.priority||z(n.id,s.id))){
let n=!1,s=(c,g)=>{!g||i.refused||i.left||(n=!0,e.has(c)||e.set(c,[]),e.get(c).push(i))},o=i.doubt===y.NoDoubt;s("verify",
!o);let r=xo(t,i);s("subscribe",o&&i.priority>O.Background&&!i.subscribed&&!i.unfollowable&&!r),s("unsubscribe",i.priority===
O.Background&&i.subscribed);let a=o&&(r||i.stale&&!Tt(i)||!!i.joinedMillis);n||=a,s("count",a&&(!i.joinedMillis||t.hasWholeInbox())),
s("pull",!I(i)&&(i.announced>i.complete||Rn(i).length>0));let d=i.id!==Re||!!t.config.withoutPushes;s("ack stored",d&&!I(
i)&&!i.unackable&&i.complete>i.delivered),s("ack read",o&&Tt(i)),s("hide",o&&!i.unackable&&!!i.hiding&&!i.cleared),n||=!!i.
unsent,s("update",o&&!!i.unsent&&eo(t,i)),s("ask hidden",!t.listing.dialogs&&!I(i)&&!i.stale&&Eo(i,qe(t))),s("audience",
o&&ao(t,i)),n||t.pending.delete(i)}return e}async function _o(t){let e=t.link;if(t.now<e.pausedUntil)return t.wakeAt(e.pausedUntil);
if(!e.greeted||Ro(t)){e.busy.has("count")||jn(t);return}let i=Va(t),n=(s,o,r=s)=>i.has(r)&&!e.busy.has(s)&&o(t,i.get(r));
n("subscribe",za),e.busy.has("unsubscribe")||Ja(t,i.get("unsubscribe")?.[0]),n("count",Pi),await n("verify",(s,o)=>Po(s,
o.find(r=>r.id===s.inbox)??o[0])),n("pull",wo),oo(t),n("audience",(s,[o])=>co(s,o)),n("ack read",(s,o)=>vi(s,"ack read",
o)),n("ack read",(s,o)=>vi(s,"hide",o),"hide"),t.now>=(e.outboxPausedUntil??t.now)&&n("ack read",to,"update"),n("count",
(s,o)=>Co(s,o.slice(0,Ut)),"ask hidden"),n("ack stored",(s,o)=>Qa(s)&&vi(s,"ack stored",o)),e.live&&!e.busy.has("count")&&
Hs(t)&&Io(t)}function za(t,e){let i=e.slice(0,Wa),n=i.map(s=>{s.subscribed=!0;let o=s.fromNow?0:s.complete;return{timeline:s.
id,after_seq_id:String(o),newest:s.fromNow,digest:o?s.digest:""}});M(t,"subscribe",{subscribe:{timelines:n}},s=>{if(!s.done){
_(t,s.problem);for(let o of i)o.subscribed=!1,t.change(o.id)}})}function st(t,e){e.subscribed&&t.link&&t.gateway.unfollowed.
push(e.id),e.subscribed=!1}function Ja(t,e){let i=t.gateway;i.unfollowed=i.unfollowed.filter(n=>!t.timelines.get(n)?.subscribed),
i.unfollowed.length===0&&e&&st(t,e),i.unfollowed.length>0&&M(t,"unsubscribe",{unsubscribe:i.unfollowed.shift()},()=>{})}
function Qa(t){let e=t.link;return e.ackAt??=t.now+Ka,t.now<e.ackAt?(t.wakeAt(e.ackAt),!1):(e.ackAt=void 0,!0)}var Ya=100;function Oi(t,e){return e.type==="tidemark.participation"&&e.timeline===t.inbox&&!e.source&&!e.sender}async function Uo(t,e){
let{timeline:i="",event:n}=e.attributes??{};if(!Gs(i)||t.isFeed(i))return;ue(t);let s=t.change(i);if(n==="joined"||n==="\
changed")n==="joined"&&xt(t,i,!1),await Xa(t,n,e,s);else if(n==="removed"){if(s?.left||t.emit({kind:"left",timeline:i}),
!s)return;await It(t,s),s.leftAt=u(e),mo(s,e.attributes)}else if(n==="deleted"){if((!s||s.complete===0&&!s.left)&&t.emit(
{kind:"deleted",timeline:i,from:0}),!s)return;await qn(t,s,s.announced),await It(t,s)}}async function Xa(t,e,i,n){let{timeline:s="",
role:o,first_seq_id:r=""}=i.attributes??{},a=Math.max(1,/^\d{1,15}$/.test(r)?l(r):0);n||(n=await t.create(s,a-1),n.floor=
a,n.joinedMillis=D(i.server_time)),je(t,n),n.role=o,n.listed=!0,n.returned=!1,t.emit({kind:e,timeline:s,role:n.role,to:a}),
await q(t,n,a)}async function qt(t,e,i){e.joinedMillis&&(e.joinedMillis=void 0,await In(t,e,i))}function qo(t,e){let i=l(
e.last_seq_id);return D(e.last_server_time)<t.joinedMillis?i:Math.max(0,i-Ya)}function jo(t,e){st(t,e),e.turn++,Object.assign(
e,wt),e.overtaken=!0}function je(t,e){jo(t,e),e.left&&e.doubt===y.Restored&&(e.returned=!0,e.audience={...e.audience,exists:!0}),
e.dropped&&(e.floor=1),e.dropped=void 0,e.left=void 0,e.stale=!0,e.unseen=!0}async function It(t,e){e.doubt===y.Suspected&&
(e.doubt=y.NoDoubt),e.joinedMillis=void 0,await me(t,e),jo(t,e),e.left=!0,e.leftAt=void 0,e.listed=!1,e.role=void 0,e.rewound=
void 0,e.cleared=void 0,e.hiding=void 0,e.clearedTo=void 0,e.unsent=void 0,e.audience=void 0,(t.account.missed||e.doubt===
y.Restored)&&ie(e,e.complete+1)}function No(t,e){fe(t,e),e.announced=e.complete,e.wanted=[],e.unread=0,e.stale=!1;for(let i of t.
outbox)i.timeline===e.id&&i.state==="sent"&&G(t,i)}function Nn(t){let e=String(t??"").replace("PARTICIPANT_ROLE_","").toLowerCase();
return e&&e!=="unspecified"?e:void 0}async function yo(t,e,i){let n=Nn(i.preview?.role);if(n===e.role)return;if(!n)return void await Et(
t,e);Object.assign(e,Ve);let s=e.role?"changed":"joined";e.role=n,(t.account.missed||e.returned)&&t.emit({kind:s,timeline:e.
id,role:n,to:l(i.first_seq_id)}),e.returned=!1}async function Et(t,e){if(!e.unaccounted)return!1;t.emit({kind:"left",timeline:e.
id});let{rewound:i,cleared:n,hiding:s,unsent:o}=e;return await It(t,e),Object.assign(e,{rewound:i,cleared:n,hiding:s,unsent:o}),
!0}function ot(t,e){e&&U(t),!!t.account.missed!==e&&(t.account.missed=e,t.storeAccount())}function Lo(t,e,i){if(e.subscribed=
!1,!e.left){if(e.role&&!e.resubscribed&&i.title==="PERMISSION_DENIED"){e.resubscribed=!0;return}e.unfollowable=Je(t,e,i),
t.link.live||=e.unfollowable&&e.id===t.inbox}}function Fo(t,e){for(let i of t.outbox)i.timeline===e.id&&(i.state==="send\
ing"&&(i.state="unknown"),G(t,i));t.drop(e,v(1)),fe(t,e),st(t,e),e.turn++,rt(t,e.id,!!e.dialog?.exists),t.deleteKey(ni(e.
id)),t.deleteKey(vt(e.id)),t.timelines.delete(e.id),t.pending.delete(e)}function Bo(t,e,i){return kt(i)&&!i.revision?.redacted&&!i.source?.gone&&u(i)>e.read&&de(i.sender)!==t.config.user}function Ho(t,e,i){
let n=u(i);if(!(n<=e.counted||t.isFeed(e.id))){if(n!==e.counted+1||i.revises?.redacted){e.uncounted=!0;return}Bo(t,e,i)&&
e.unread++,e.counted=n}}async function Ln(t,e,i){let n=v(Math.max(e.read+1,e.floor),i);if(ii(e.intervals,n))return(await t.
read(e,n)).filter(s=>Bo(t,e,s)).length}async function $o(t,e){if(!e.uncounted||t.isFeed(e.id))return;let i=Math.max(e.complete,
e.counted),n=await Ln(t,e,i);n===void 0?e.stale=!0:(e.unread=n,e.counted=i),e.uncounted=!1}var Za=1024;async function Go(t,e){let i=e.head??e.caught_up??e.trimmed;if(e.messages)for(let n of e.messages.messages??
[]){let s=Fn(t,n.timeline);s&&await Ti(t,s,{message:n})}else if(i){let n=Fn(t,i.timeline);n&&await(e.head?ed:e.caught_up?
td:q)(t,n,u(i))}else if(e.ended){let n=Fn(t,e.ended.metadata?.timeline);n&&Lo(t,n,e.ended)}else if(e.receipt)await Mn(t,
e);else if(e.receipts)for(let n of e.receipts.receipts??[])await Mn(t,{receipt:n});else e.dialogs_changed?zo(t,e.dialogs_changed):
(e.signal||e.presence)&&t.emit({kind:"news",frame:e})}function Fn(t,e){let i=t.change(e);return!i&&e!==Re&&t.stats.strangers++,
i}function ed(t,e,i){e.announced=Math.max(e.announced,i),e.id===t.inbox&&wi(t)}async function td(t,e,i){e.resubscribed=!1,
e.fromNow&&(e.fromNow=!1,e.complete=e.delivered=e.consumed=i,i>0&&(e.digest=""),await me(t,e)),e.announced=Math.max(e.announced,
i),e.id===t.inbox&&(t.link.live=!0)}async function Ti(t,e,i){let n=u(i.message);if(n<=e.complete)return;if(e.announced=Math.
max(e.announced,n),n===e.complete+1&&!I(e))return await Ko(t,e,i),me(t,e);e.lastPush=t.now;let s=e.parked.get(n);(s?s.derived:
t.parked<Za)&&(e.parked.set(n,i),s||t.parked++)}async function me(t,e){for(let i;!I(e)&&(i=e.parked.get(e.complete+1));)
e.parked.delete(e.complete+1),t.parked--,await Ko(t,e,i);fe(t,e,e.complete)}function fe(t,e,i=1/0){for(let n of e.parked.
keys())n<=i&&e.parked.delete(n)&&t.parked--}async function Ko(t,e,{message:i,derived:n}){if(!(e.digest&&await ti(e.digest,
i))){if(n)return;if(e.digest)return Wo(t,e,u(i))}if(e.complete=u(i),e.digest=i.digest??"",t.put(e,i),Ho(t,e,i),await io(
t,e,i),t.refersToConversation(i))return id(t,i);if(pn(i))return Vo(t,e,i);if(Oi(t,i))return Uo(t,i);i.revises?.redacted&&
await po(t,e,i),await Ns(t,e,i),Bn(t,[i]);let s=t.timelines.get(i.source?.timeline??"");s?.listed&&!s.subscribed&&ue(t),
i.silent||(e.activityMillis=Math.max(e.activityMillis,D(i.server_time))),t.emit({kind:"arrived",timeline:e.id,new:i})}function Wo(t,e,i){
t.stats.differences++,t.emit({kind:"damaged",timeline:e.id,to:i}),$(e)}async function id(t,{source:e={},...i}){let n=t.change(
e.timeline),s=!!i.revises?.redacted,o=Math.max(1,u(e))-1;if(e.gone){if(!n||u(e)<n.floor)return;ie(n,u(e)),n.left||$(n);return}
if(!n&&s)return;n??=await t.create(e.timeline,o),n.left&&!s&&je(t,n),n.refused=!1,await qt(t,n,o);let r={...i,timeline:n.
id,seq_id:e.seq_id,digest:e.digest};if(await Ti(t,n,{message:r,derived:!0}),!s)return;let a=n.doubt===y.Restored;if(a&&!n.
left)return ie(n,n.complete+1);n.complete>=u(r)&&!a||(await t.shown(n,u(i.revises)))?.revision?.redacted||await Vo(t,n,r)}
var nd=(t,e)=>t&&e?Ge(t)===Ge(e):!t&&!e;async function Vo(t,e,i){let n=i.revises,s=await t.shown(e,u(n)),o=R(e.intervals,
u(n));!o&&t.link.busy.has("pull")&&(e.revised??=new Set).add(u(n));let r=n.redacted||!(n.superseded||n.gone||n.compacted);
if(!s||!r||l(s.revision?.revision)>l(n.revision))return;let a=l(s.revision?.revision)===l(n.revision);if(a&&nd(s.revision?.
time,i.server_time))return;let d=xe(s,i);if(d.revision={revision:n.revision,time:i.server_time,seq_id:i.seq_id,redacted:!!n.
redacted,original_content_hash:await ye(s)},!o)return void(e.newest=d);t.put(e,d),a||t.emit({kind:"revised",timeline:e.id,
old:s,new:d})}async function q(t,e,i){if(i<=e.floor)return;await Rt(t,e,i),t.emit({kind:"trimmed",timeline:e.id,from:e.floor,
to:i});let n=v(1,i-1);t.drop(e,n),e.floor=i,e.wanted=we(e.wanted,n),e.uncounted=e.overtaken=!0,e.complete<n.last&&(e.id===
t.inbox&&!e.fromNow&&ot(t,!0),e.complete=n.last,e.announced=Math.max(e.announced,n.last),e.digest="",it(t,e),await me(t,
e))}async function ko(t,e,i,n){let s=[];for(let[o,r]of i.entries()){let a=u(r);if(o>0&&(n=u(i[o-1])===a-1?i[o-1].digest:
""),!(I(e)||!R(e.wanted,a)||R(e.intervals,a)||e.revised?.has(a))){if(!await sd(t,e,r,n)){Wo(t,e,a);break}t.put(e,r),a===
e.complete&&(e.digest=r.digest??""),s=H(s,v(a,a))}}for(let o of s)t.emit({kind:"loaded",timeline:e.id,from:o.first,to:o.
last})}async function sd(t,e,i,n){let s=await t.get(e,u(i)-1),o=await t.get(e,u(i)+1);return s&&(n=s.digest),(!n||await ti(
n,i))&&(!o||ti(i.digest??"",o))}function Pe(t,{cluster_id:e="",epoch:i=0}={}){let n=`${e}/${i}`;if(n!==t.account.history){
if(t.account.history){t.emit({kind:"history_changed"});for(let s of t.timelines.keys()){let o=t.change(s);o.doubt=y.Restored,
o.dialog&&={...o.dialog,hiddenBefore:0},fe(t,o)}lo(t),no(t),t.account.restored=!!t.account.quit?.length||void 0,(t.account.
restored||t.listing.dialogs)&&U(t)}t.account.history=n,t.storeAccount()}}var Jo=6e4,ki=t=>t?.title==="UPGRADE_INCOMPLETE"||t?.status===501;function xi(t){U(t),t.link.pageToken="",t.listing={dialogs:!1,
retryAt:t.now+Jo}}function Qo(t){let{retryAt:e}=t.listing;if(!t.link.listed||t.link.pageToken)return od(t);if(e){if(t.now<
e)return t.wakeAt(e);t.listing.retryAt=t.now+Jo,M(t,"count",{sync_dialogs:{user:t.config.user,max_bytes:1}},i=>{i.sync_dialogs&&
(U(t),t.listing={dialogs:!0})})}}function wi(t){t.link.listed&&=t.listing.dialogs}function od(t){let e=t.link;e.pageToken||
Ai(t);let i=qe(t)&&nt,n={reader:t.config.user,page_size:Ut,page_token:e.pageToken,...i};e.pageToken="",M(t,"count",{list_cursors:n},
async({list_cursors:s,problem:o})=>{if(!s)return e.listed=!1,$n(t,n,o);Pe(t,s.history),Hn(t,s);for(let r of s.cursors??[])
await Di(t,r);e.pageToken=s.next_page_token??"",e.pageToken||await rd(t)})}async function rd(t){for(let i of t.link.unlisted.
keys()){let n=t.change(i);n&&jt(t,n,!0)}let e=t.timelines.get(t.settings);e?.priority&&Bn(t,await t.read(e,v(1))),await _i(
t)}function Bn(t,e){if(!t.listing.dialogs)for(let[i,n]of new Map(e.map(s=>[Ot(t,s),s])))i&&At(n).muted!==!!i.dialog?.muted&&
(t.change(i.id).dialog=Me(i.dialog,At(n)))}function Eo(t,e){if(!e&&t.announced>=t.floor)return!1;let i=!t.newest&&t.unread===
0&&(t.floor>1||t.complete===0);return t.listed&&!t.hiddenAsked&&(t.hiddenAt??0)<t.floor&&i}function Co(t,e){let i={reader:bi(
t),timelines:e.map(n=>n.id)};M(t,"count",{list_cursors:i},({list_cursors:n,problem:s})=>{if(!n&&E(s))return _(t,s);for(let o of e)
o.hiddenAsked=!0;for(let o of n?.cursors??[])Tn(t,o)})}function Hn(t,e){t.gateway.modern||l(e.cursors?.[0]?.first_seq_id)===
0||(t.gateway.modern=!0,t.link.listed=!1)}var Ut=400;async function Yo(t,e,i,n=0){let s=l(i.last_seq_id);if(!e.left&&(e.probed=!0,s<n&&$(e),t.account.missed&&Cn(e)&&
!t.isFeed(e.id)&&ie(e,s),e.joinedMillis&&t.hasWholeInbox()&&await qt(t,e,qo(e,i)),!I(e))){if(t.isFeed(e.id)){await q(t,e,
l(i.first_seq_id)),(Ct(t,e,s)||t.listing.dialogs&&t.link.live)&&(e.announced=Math.max(e.announced,s));return}e.announced=
Math.max(e.announced,s),(e.activityMillis===0||Ct(t,e,s))&&(e.activityMillis=D(i.last_server_time)),await vo(t,e,i),e.left||
await ad(t,e,i)}}async function ad(t,e,i){let n=l(i.last_seq_id),s=l(i.read_seq_id),o=Math.max(l(i.first_seq_id),l(i.floor_seq_id));
!e.overtaken&&e.readAcked>=e.read&&s<e.read&&(e.read=e.readAcked=s),!e.overtaken&&e.role&&!e.cleared&&o>0&&(e.floor=Math.
min(e.floor,o));let r=s<e.read||!!e.rewound||!!e.cleared;if(e.stale=e.overtaken||n<e.complete||r&&!e.unackable,e.stale||=
e.unseen&&t.listing.dialogs&&qe(t),await Pn(t,e,s,o),e.stale)return;let a=await Ln(t,e,n);a!==void 0&&a!==l(i.unread)&&!e.
unackable&&$(e),e.unread=l(i.unread),e.counted=n,e.uncounted=!1}function Xo(t){for(let e of t)e.overtaken=!1;return new Map(
t.map(e=>[e.id,e.announced]))}function Ai(t){let e=t.link;e.listed=!0,e.pageToken="",e.unlisted=Xo([...t.timelines.values()])}
async function Di(t,e){let i=e.timeline??"",n=t.link.unlisted.get(i);t.link.unlisted.delete(i);let s=t.change(i);if(!(!s&&
n!==void 0)){if(s??=await t.create(i,l(e.last_seq_id)),s.left){if(s.overtaken)return;s.returned||=!s.leftAt,je(t,s),s.overtaken=
!1}s.listed=!0,await Yo(t,s,e,n)}}function jt(t,e,i){if((Mo(e)||t.account.missed&&(e.left||e.role||t.isConversation(e.id)))&&
ie(e,e.complete+1),e.left||t.isFeed(e.id)){e.listed=!1;return}if(e.stale=!0,e.role&&e.overtaken){t.listing.dialogs&&U(t);
return}e.listed=!1;let n=t.account.missed||e.doubt===y.Restored;(e.role&&(i||n)||n&&t.isConversation(e.id)&&e.announced>
0)&&(e.unaccounted=!0,e.unseen=!0,e.refused=!1)}async function _i(t){t.link.listed&&(await Bs(t),ot(t,!1))}function $n(t,e,i){
if(!e.with_previews||i?.title!=="INVALID_ARGUMENT")return _(t,i);t.gateway.previews=Math.floor(((e.timelines?.length??0)+
2)/4)}function Pi(t,e){let i=t.link,n=e.slice(0,Ut),s=i.greeted&&qe(t),o=s&&n[0].unseen;s&&(n=n.filter(c=>c.unseen===o)),
o&&(n=n.slice(0,t.gateway.previews));let r=Xo(n),a=ke(n),d={reader:t.config.user,timelines:[...r.keys()],...o&&nt};M(t,"\
count",{list_cursors:d},async({list_cursors:c,problem:g})=>{if(!c)return $n(t,d,g);Pe(t,c.history),Hn(t,c),i.greeted=!0;
for(let b of c.cursors??[])a(b.timeline)&&await Yo(t,t.change(b.timeline),b,r.get(b.timeline));for(let{timeline:b}of c.failed??
[])a(b)&&await dd(t,t.change(b),r.get(b))})}async function dd(t,e,i){e.probed=!0,await qt(t,e,0),i>0||e.unaccounted?$(e):
e.stale=!1}var cd=200,ld=32768,Zo=64,ud=24*36e5;function er(t,e){let i=!!t.account.forgotten?.length;for(let s of t.timelines.values())
i||=s.listed&&!s.dialog?.exists,s.unseen||=s.stale&&e;(i||!e)&&U(t);let n=!!t.account.token&&Math.abs(t.now-(t.account.inboxMillis??
0))<ud;t.listing={dialogs:e,resumes:n,inboxFrom:t.timelines.get(t.inbox).complete}}function U(t){Gn(t),t.link&&(t.link.listed=
!1)}function ue(t){t.listing.changed=!0}function Gn(t,e){t.account.token!==e&&(t.account.token=e,t.storeAccount())}function rt(t,e,i){
let n=t.account.forgotten??[];i!==n.includes(e)&&(i?n.length<yn?t.account.forgotten=[...n,e]:U(t):t.account.forgotten=n.
filter(s=>s!==e),t.storeAccount())}function jn(t){if(t.listing.resumes&&t.account.token)return ir(t,ld);t.link.greeted=t.
listing.resumes=!1,t.listing.inboxAsked=!0,Pi(t,[t.timelines.get(t.inbox)])}var tr=(t,e)=>e>Math.min(Zo,t.config.maxBehind||
Zo);function Ro(t){let{dialogs:e,inboxFrom:i=0}=t.listing,n=t.timelines.get(t.inbox);return e&&!t.link.live&&!n.probed&&
Mi(t,n)&&tr(t,n.complete-i)}function Io(t){let{dialogs:e,changed:i,inboxAsked:n,syncAt:s=0}=t.listing,o=t.link.listed&&!t.
link.pageToken;if(!e)return Qo(t);o&&!i||!t.hasWholeInbox()||(!t.account.token&&!n?jn(t):o&&t.now<s?t.wakeAt(s):ir(t,nt.
max_bytes))}function ir(t,e){let i=t.link,n=!i.listed||!i.pageToken;n&&(Ai(t),t.listing.changed=!1,t.listing.syncAt=t.now+
cd);let s={user:t.config.user,sync_token:i.pageToken||t.account.token,with_previews:!0,max_bytes:e};M(t,"count",{sync_dialogs:s},
({sync_dialogs:o,problem:r})=>{if(t.listing.dialogs)return o?md(t,o,n):ki(r)||!E(r)?xi(t):(i.listed&&=!n,_(t,r))})}async function md(t,e,i){
let n=t.link;if(t.gateway.modern=!0,t.listing.resumes=!1,Pe(t,e.history),e.from_start&&t.account.token&&(Gn(t),mi(t)),!!n.
listed){if(e.from_start&&!i)return U(t);if(!t.listing.inboxAsked&&fd(t,e)){n.greeted=n.listed=!1;return}n.greeted=!0,await pd(
t,e)}}function fd(t,e){let i=0;for(let s of e.dialogs??[]){let o=t.timelines.get(s.timeline??"");if(!o||o.left||o.role!==
Nn(s.role))return!0;i+=Math.max(0,l(s.last_seq_id)-o.complete)}let n=s=>t.timelines.has(s)&&!t.timelines.get(s).left;return e.
from_start||e.has_more||e.removed?.some(n)||!t.link.live&&tr(t,i)}async function pd(t,e){e.from_start&&(t.account.forgotten=
void 0,t.storeAccount());for(let i of e.removed??[]){rt(t,i,!1);let n=t.change(i);n&&(n.dialog=void 0,jt(t,n,!0))}for(let i of e.
dialogs??[])await hd(t,i);e.has_more?t.link.pageToken=e.sync_token??"":t.link.listed&&await gd(t,e.sync_token)}async function hd(t,e){
await Di(t,{...e,last_server_time:e.active_at,preview:{...e.preview,role:e.role}});let i=t.change(e.timeline);rt(t,e.timeline??
"",!i),i&&(i.dialog=W({exists:!0,muted:e.muted,mutedUntilMillis:D(e.muted_until),pinned:e.pinned,markedUnread:e.marked_unread,
attributes:e.attributes,hiddenBefore:l(e.hidden_before_seq_id),timed:!!e.muted_until||void 0}),!i.hiding&&i.doubt!==y.Restored&&
(i.hiddenAt=i.dialog.hiddenBefore||void 0),l(e.last_seq_id)>=i.complete&&(i.activityMillis=D(e.active_at)),I(i)&&(i.stale=
i.unseen=!0))}async function gd(t,e){let i=t.link,{synced:n,inboxAsked:s}=t.listing;for(let o of[...i.unlisted.keys()].sort(
z)){let r=t.timelines.get(o);if(r&&(t.isSynced(r)&&r.left&&!r.overtaken?je(t,t.change(o)):t.isSynced(r)||o===t.settings&&
r.priority>O.Background&&!r.stale&&!s?r.probed=!0:(!t.account.token||!n)&&(t.change(o).dialog=void 0,jt(t,r,!n)),!i.listed))
return}s&&(t.account.inboxMillis=t.now,t.storeAccount()),i.pageToken="",t.listing.synced=!0,t.listing.inboxAsked=!1,await _i(
t),Gn(t,e)}function zo(t,{access:e}){ue(t),t.listing.retryAt&&=t.now,e&&(t.link.grants++,mi(t))}var Ei="tidemark.salt",nr=16,bd=/^[A-Za-z0-9_-]{22}$/,vd=4096,sr=t=>re(t).replace(/\+/g,"-").replace(/\//g,"_").replace(
/=/g,"");async function or(t,e){if(e.kind==="recall"||e.attributes?.[Ei]!==void 0)return e;t.account.saltKey||(t.account.
saltKey=sr(ei(nr)),t.storeAccount());let i=await $e(V(`${t.account.saltKey}
${e.timeline}
${e.id}`)),n={...e.attributes,[Ei]:sr(i.subarray(0,nr))};return V(Object.entries(n).flat().join("")).length>vd?e:{...e,attributes:n}}
function Q(t){if(!bd.test(t.attributes?.[Ei]??""))return t;let e={...t.attributes};return delete e[Ei],{...t,attributes:e}}
function rr(t){return t.kind==="arrived"?{...t,new:Q(t.new)}:t.kind==="revised"?{...t,old:Q(t.old),new:Q(t.new)}:"operat\
ion"in t?{...t,operation:Q(t.operation)}:t}var Kn=(t,e)=>Object.prototype.toString.call(e)===`[object ${t}]`,Ri=t=>typeof t=="string",Wn=t=>typeof t=="function",ne=[
"a string",Ri],at=["true or false",t=>typeof t=="boolean"],Oe=["a number, and not negative",t=>typeof t=="number"&&t>=0],
Ci=["a function",Wn],ar={type:ne,payload:["a string or a Uint8Array",t=>Ri(t)||Kn("Uint8Array",t)],attributes:["a plain \
object of strings",t=>Kn("Object",t)&&Object.values(t).every(Ri)],silent:at},dr={...ar,kind:ne,timeline:ne,id:ne,target:Oe,
clientTime:ne,expectedRevision:Oe},yd={muted:at,mutedUntilMillis:Oe,pinned:at,markedUnread:at,attributes:ar.attributes},
wd={first:Oe,last:Oe},cr={user:ne,device:ne,conversations:ne,maxAttempts:Oe,maxAgeMillis:Oe,maxBehind:Oe,migrations:["an\
 array of functions",t=>Array.isArray(t)&&t.every(Wn)],overwritingEdits:at,withoutPushes:at,dial:Ci,token:Ci,appVersion:ne,
onEvent:Ci};function dt(t,e,i,n=[]){T(Kn("Object",e),t,"must be an object");let s=e,o=Object.keys(i);for(let r of Object.
keys(s))T(o.includes(r),r,`is no field of ${t}, which has ${o.join(", ")}`);for(let[r,[a,d]]of Object.entries(i)){let c=s[r]===
void 0||s[r]===null;T(c?!n.includes(r):d(s[r]),r,"must be "+a)}}var Vn=t=>dt("the content",t,dr);function lr(t){dt("the \
submission",t,dr,["kind","timeline"])}function Nt(t,e){dt("the update",t,yd,e)}var zn=t=>dt("the interval",t,wd,["first",
"last"]);function ur(t){dt("the options",t,{...cr,store:["a Store",i=>["scan","commit"].every(n=>Wn(Object(i)[n]))]},["u\
ser","device","dial","store"])}function mr(t){dt("the options",t,{...cr,name:ne,store:Ci},["user","device","dial"])}function Jn(t,e){
T(Array.isArray(e)&&e.every(Ri),t,"must be an array of strings")}var Qn=(t,e)=>!e.revises&&!Oi(t,e);async function fr(t,e,i,n){i=Math.min(i||e.complete,e.complete);let[s,o]=await kd(t,e,
i,Math.max(0,n)),r=i+1-s.length,a=o>0&&r>e.floor&&!e.left,d=s.length-(n-o),c=a?Math.max(e.floor,r-Math.max(o,d)):r,g={timeline:e.
saved,messages:s.filter(k=>Qn(t,k)),pending:t.outbox.filter(k=>k.timeline===e.id).map(k=>({...k})),loading:a,older:c>e.floor&&
(!e.left||!!R(e.intervals,c-1))},b=v(c,r-1);return ii(e.intervals.reduce(H,e.wanted),b)?[g]:[g,b]}async function kd(t,e,i,n){
let s=R(e.intervals,i)?.first??1/0,o=[],r=0;for(;r<n&&i>=s;){let a=Math.min(Math.max(n-r,o.length-r),i+1-s),d=await t.read(
e,v(i+1-a,i)),c=d.length;for(;c>0&&r<n;)kt(d[--c])&&r++;o=d.slice(c).concat(o),i-=a}return[o,n-r]}var hr=ce(""),gr=Object.keys(hr),pr=[...gr,...As],Ii=class t{failed;#e;constructor(e){this.#e=e}static async open(e,i){Ks(
i);let n=await Os(e,`${i.user}#${i.device}`,i.migrations??[]),s=new di(i,e,n),o=new Map((await Ce(e,"p","q")).map(r=>[r.
timeline,r]));for(let r of await Ce(e,"t","u")){if(gr.some(a=>typeof r[a]!=typeof hr[a]))throw We("a timeline lacks a fi\
eld");o.has(r.id)&&(r.newest=o.get(r.id)),s.timelines.set(r.id,ci(r,r))}s.outbox=await Ce(e,"o","p");for(let r of s.outbox){
if(!s.timelines.has(r.timeline))throw We("an operation lacks its timeline");r.state==="sending"&&Object.assign(r,{state:"\
unknown",maybe:!0})}return new t(s)}get inbox(){return this.#e.inbox}isFeed(e){return this.#e.isFeed(e)}isMessage(e){return Qn(
this.#e,e)}stats(){return{...this.#e.stats}}timeline(e){return this.#e.timelines.get(e)?.saved}timelines(){return Array.
from(this.#e.timelines.values(),i=>i.saved).sort((i,n)=>+!i.pinned-+!n.pinned||n.activityMillis-i.activityMillis||z(i.id,
n.id))}outbox(){return this.#e.outbox.map(e=>({...e}))}messages(e,i=v(1)){let n=this.#e.timelines.get(e);return this.#s(
async()=>n?this.#e.read(n,i):[])}async window(e,i,n){let s=this.#e.timelines.get(e)??ci(ce(e),ce(e));return this.#s(()=>fr(
this.#e,s,i,n))}tick(e){return this.#i(e,()=>{})}connected(e){return this.welcomed(e,{})}welcomed(e,i){return this.#i(e,
async n=>{_n(n),n.link=new li,n.gateway={modern:!1,previews:go,unfollowed:[]},await Yn(n,n.inbox,!0),n.config.withoutPushes||
(await Yn(n,n.deviceInbox,!1),await Yn(n,Re,!0));for(let s of n.timelines.values())Object.assign(s,wt),s.revised=void 0,
n.pending.add(s);er(n,!!i.knows_dialogs)})}disconnected(e){return this.#i(e,_n)}receive(e,...i){return this.#i(e,async n=>{
if(n.link)for(let s of i){let o=l(s.id),r=n.link.waiting.get(o);n.link.waiting.delete(o),await(o===0?Go(n,s):r?.(s))}})}async follow(e,i,n){
On(i);let s=Object.values(O).includes(n)&&i!==this.inbox;return T(s,"priority","must be 0 to 2, and not be given for the\
 inbox"),this.#i(e,async o=>{let r=o.change(i)??await o.create(i,0);n===O.OnScreen&&r.priority!==n&&!o.isSynced(r)&&(r.stale=
!0,r.unseen=!0),r.probed&&=r.priority>O.Background||o.isSynced(r),r.priority=n,r.refused=r.unfollowable=!1})}async load(e,i,{
first:n,last:s}){return J("first",n),J("last",s),this.#t(e,i,o=>{o.wanted=H(o.wanted,v(Math.max(n,o.floor),Math.min(s,o.
complete)))})}async markRead(e,i,n){return J("seq",n),this.#t(e,i,s=>{Math.min(n,s.complete)<=s.read||(s.read=Math.min(n,
s.complete),s.uncounted=!0,yi(s))})}async markUnread(e,i,n){return J("seq",n),T(n>0,"seq","must be the SeqId of the firs\
t message that is unread again"),this.#t(e,i,s=>$s(s,n))}async updateDialog(e,i,n){Nt(n);let s=Vs(this.#e,i,n);return this.#t(
e,i,o=>{o.unsent=s})}clear(e,i){return this.#n(e,i,n=>Sn(this.#e,n,!1))}hide(e,i){return this.#n(e,i,n=>Sn(this.#e,n,!0))}forget(e,i){
return this.#n(e,i,n=>Fo(this.#e,n))}markConsumed(e,i,n,s){return this.#t(e,i,o=>{o.consumed===n&&(o.consumed=Math.min(s,
o.complete))})}async submit(e,i,{salted:n=!1}={}){if(Ws(i),Te(this.#e,i.timeline,i.id))throw new S("MESSAGE_ID_CONFLICT",
`the outbox has ${JSON.stringify(i.id)} already`);return this.#i(e,async s=>{s.timelines.has(i.timeline)||await s.create(
i.timeline,0),zs(s,i);let o=i.kind==="edit"?await Is(s,i):i;St(s,n&&i.kind!=="leave"?await or(s,o):o)})}retry(e,i,n){return this.#i(
e,async s=>{let o=Te(s,i,n);!o?.reason||o.reason===Ye||(o.reason===hi&&(o.expectedRevision=await hn(s,o)),delete o.detail,
delete o.restored,Se(s,Object.assign(o,{reason:"",attempts:0,sinceMillis:e})))})}discard(e,i,n){return this.#i(e,s=>{let o=Te(
s,i,n);o&&o.state!=="sending"&&G(s,o)})}#t(e,i,n){return this.#i(e,s=>{let o=s.change(i);return o&&n(o)})}async#n(e,i,n){
return T(!this.isFeed(i),"timeline","must not be one that the device always follows"),this.#t(e,i,n)}async#s(e){if(this.
failed)throw this.failed;try{return await e()}catch(i){throw this.failed=F(i,"STORE")}}#i(e,i){let n=this.#e;return this.#s(
async()=>{n.now=e,n.out={frames:[],events:[],changed:[]},n.batch={deletes:[],puts:new Map},await i(n),Ys(n);for(let s of[
...n.touched].sort((o,r)=>z(o.id,r.id)))await xd(n,s);so(n),n.mutesDue<1/0&&n.wakeAt(Math.max(n.mutesDue,e)),n.link&&await _o(
n);for(let[s,o]of n.written)for(let[r,a]of o)n.batch.puts.set(Ee(s,r),JSON.stringify(a));return n.touched.clear(),n.written.
clear(),n.batch.puts.size+n.batch.deletes.length>0&&await n.store.commit(n.batch),n.out})}};async function Yn(t,e,i){t.timelines.
has(e)||((await t.create(e,0)).fromNow=i),t.timelines.get(e).priority===O.Background&&(t.change(e).priority=O.Followed)}
async function xd(t,e){if(t.out.changed.push(e.id),!t.timelines.has(e.id))return;!e.left&&Ct(t,e,e.announced)&&await So(
t,e),await fo(t,e),bo(t,e),await $o(t,e),e.left&&No(t,e),e.stale&&=!t.isFeed(e.id),!e.saved&&t.account.forgotten?.includes(
e.id)&&(rt(t,e.id,!1),U(t)),Xs(t,e);let i=e.saved?.unread??0;if(e.unread!==i&&t.emit({kind:"unread",timeline:e.id,from:i,
to:e.unread}),e.announced<=e.complete?e.holeSince=te:e.holeSince===te&&(e.holeSince=e.lastPush=t.now),pr.some(n=>e[n]!==
e.saved?.[n])){let n=pr.filter(s=>e[s]!==void 0);e.saved=Object.fromEntries(n.map(s=>[s,e[s]])),t.batch.puts.set(ni(e.id),
JSON.stringify({...e.saved,newest:void 0}))}t.pending.add(e)}var Sd=t=>t.unread>0||t.markedUnread&&!t.hidden;function Ne(t){let e=t.filter(s=>s.listed&&Sd(s)&&ri(s.id)),i=e.filter(s=>!s.
muted),n=s=>s.reduce((o,r)=>o+r.unread,0);return{unread:n(e),badge:n(i),unreadDialogs:e.length,badgeDialogs:i.length}}var Td=256,Md=256,ct=class t{constructor(e,i){this.options=e;this.#e=i,this.#t=new pi(e,{connected:n=>this.#b((s,o)=>(this.#d=
n,s.welcomed(o,n.welcome))),frame:n=>this.#y(n),disconnected:()=>{this.#c=void 0,this.#b((n,s)=>n.disconnected(s))},statusChanged:()=>this.#T(
n=>n.of==="status")}),this.#b((n,s)=>n.tick(s))}options;#e;#t;#n=new Set;#s=new Map;#i=new Set;#o=Promise.resolve();#r;#d;#c;#a;#l=0;#m=0;static async open(e){
await Ss();let i=await Ii.open(e.store,e).catch(n=>Promise.reject(F(n,"STORE")));return new t(e,i)}get clockOffset(){return this.#t.
status.clockOffset}#p={submit:e=>this.#u((i,n)=>i.submit(n,e,{salted:!0})),retry:(e,i)=>this.#u((n,s)=>n.retry(s,e,i)),discard:(e,i)=>this.#u(
(n,s)=>n.discard(s,e,i)),follow:(e,i)=>this.#u((n,s)=>n.follow(s,e,i)),load:(e,i)=>this.#u((n,s)=>n.load(s,e,i)),markRead:(e,i)=>this.#u(
(n,s)=>n.markRead(s,e,i)),markUnread:(e,i)=>this.#u((n,s)=>n.markUnread(s,e,i)),clear:e=>this.#u((i,n)=>i.clear(n,e)),hide:e=>this.#u(
(i,n)=>i.hide(n,e)),updateDialog:(e,i)=>this.#u((n,s)=>n.updateDialog(s,e,i)),forget:e=>this.#u((i,n)=>i.forget(n,e)),watch:async(e,i)=>this.#t.
watch({presence:e,receipts:i}),call:e=>this.#t.call(e).finally(()=>this.#v(e)),setOnline:async e=>this.#t.setOnline(e),stats:async()=>this.#e.
stats(),messages:(e,i)=>this.#g(()=>this.#e.messages(e,i)).then(n=>n.filter(s=>this.#e.isMessage(s)).map(Q)),logout:()=>this.
close().then(()=>oi(this.options.store))};run(e,...i){return this.#p[e](...i)}observe(e,i){let n={query:e,observer:i,due:!1};
return this.#n.add(n),this.#w(n),()=>{this.#n.delete(n)}}consume(e,i){this.#s.set(e,i),this.#g(async()=>this.#e.timelines().
forEach(n=>this.#x(n.id))).catch(Lt)}close(){return this.#g(async()=>this.#h(_e())).catch(Lt)}#h(e){this.#r??=e,clearTimeout(
this.#a),this.#t.fail(e)}#f(){return this.#m=Math.max(this.#m,this.#l-Date.now()),this.#l=Date.now()+this.#m}#g(e){let i=this.#o.
then(()=>this.#r?Promise.reject(this.#r):e());return this.#o=i.catch(()=>this.#e.failed&&this.#h(this.#e.failed)),i}#u(e){
return this.#g(async()=>this.#S(await e(this.#e,this.#f())))}#b(e){this.#u(e).catch(Lt)}#v({update_dialogs:e,sync_dialogs:i,
ack:n}){!e&&!i&&n?.reader!==this.options.user||this.#b((s,o)=>s.receive(o,{dialogs_changed:{}}))}#y(e){if(this.#c&&this.#c.
length<Td)return void this.#c.push(e);let i=this.#c=[e];this.#b((n,s)=>(this.#c===i&&(this.#c=void 0),n.receive(s,...i)))}#S({
frames:e,events:i,changed:n,wake:s}){if(clearTimeout(this.#a),s!==void 0){let a=Math.min(Math.max(0,s-this.#f()),2147483647);
this.#a=setTimeout(()=>this.#b((d,c)=>d.tick(c)),a)}for(let a of e)this.#d.send(a);let o=new Set(i.flatMap(a=>"operation"in
a?[a.timeline]:[]));this.#T(a=>a.of==="window"?n.includes(a.timeline)||o.has(a.timeline):a.of==="outbox"?o.size>0:a.of===
"timelines"&&n.length>0);let{onEvent:r}=this.options;if(r)for(let a of i)queueMicrotask(()=>r(rr(a)));for(let a of n)this.#x(
a)}#T(e){for(let i of this.#n)e(i.query)&&this.#w(i)}#w(e){if(e.due)return;e.due=!0;let i=n=>queueMicrotask(()=>this.#n.
has(e)&&e.observer(n()));if(e.query.of==="status")return i(()=>(e.due=!1,this.#t.status));this.#g(async()=>{e.due=!1;let n=this.#n.
has(e)&&await this.#k(e.query);i(()=>n)}).catch(Lt)}async#k(e){let i=this.#e;if(e.of==="outbox")return i.outbox().map(Q);
if("totals"in e)return Ne(i.timelines());if(e.of!=="window")return i.timelines().filter(d=>!d.hidden&&!i.isFeed(d.id)).map(
br);let[n,s]=await i.window(e.timeline,e.last,e.count);s&&this.#S(await i.load(this.#f(),e.timeline,s));let{timeline:o,messages:r,
pending:a}=n;return{...n,timeline:br(o),messages:r.map(Q),pending:a.map(Q)}}#x(e){for(let[i,n]of this.#s){let s=this.#e.
timeline(e);!s||!e.startsWith(i)||s.consumed>=s.complete||this.#i.has(e)||(this.#i.add(e),this.#M(e,n).catch(Lt))}}async#M(e,i){
let[n,s,o]=await this.#g(async()=>{let r=this.#e.timeline(e)??ce(e),a=Math.min(Math.max(r.consumed,r.floor-1)+Md,r.complete);
return[r.consumed,a,await this.#e.messages(e,v(r.consumed+1,a))]});for(let r of o)for(;!this.#r&&!await Pd(i,r);)await new Promise(
a=>setTimeout(a,ze));await this.#u((r,a)=>(this.#i.delete(e),r.markConsumed(a,e,n,s)))}};function br(t){let e=t.newest&&
Q(t.newest);return e===t.newest?t:{...t,newest:e}}function Lt(){}async function Pd(t,e){try{return await t(Q(e)),!0}catch{
return!1}}var Ui=class t{inbox;settings;#e;constructor(e,i){this.inbox="inbox/"+e,this.settings="settings/"+e,this.#e=i}static async open(e){
return ur(e),new t(e.user,await ct.open(e))}async send(e,i){return Vn(i),this.submit({...i,kind:"append",timeline:e})}async edit(e,i,n){
return Vn(n),this.submit({...n,kind:"edit",timeline:e,target:i})}recall(e,i){return this.submit({kind:"recall",timeline:e,
target:i})}leave(e){return this.submit({kind:"leave",timeline:e})}set(e,i){return this.send(this.settings,{type:e,payload:i})}async submit(e){
lr(e);let i=e.id||He(),n=e.kind==="append"?new Date(Date.now()+this.#e.clockOffset).toISOString():"",s=re(e.payload??""),
o=e.silent?{[ai]:"",...e.attributes}:e.attributes;return await this.#e.run("submit",{...e,id:i,payload:s,attributes:o,clientTime:e.
clientTime||n}),i}retry(e,i){return this.#e.run("retry",e,i)}discard(e,i){return this.#e.run("discard",e,i)}follow(e,i){
return this.#e.run("follow",e,i)}async load(e,i){return zn(i),this.#e.run("load",e,i)}markRead(e,i){return this.#e.run("\
markRead",e,i)}markUnread(e,i){return this.#e.run("markUnread",e,i)}async updateDialog(e,i){return Nt(i),this.#e.run("up\
dateDialog",e,{...i,attributes:{...i.attributes}})}mute(e,i){return this.#t(e,{muted:i})}muteUntil(e,i){return this.#t(e,
{muted:i!==0,mutedUntilMillis:i})}pin(e,i){return this.#t(e,{pinned:i})}setMarkedUnread(e,i){return this.#t(e,{markedUnread:i})}setDialogAttributes(e,i){
return this.#t(e,{attributes:i})}async#t(e,i){return Nt(i,Object.keys(i)),this.updateDialog(e,i)}clear(e){return this.#e.
run("clear",e)}hide(e){return this.#e.run("hide",e)}forget(e){return this.#e.run("forget",e)}async watch(e,i){return Jn(
"presence",e),Jn("receipts",i),this.#e.run("watch",e,i)}call(e){return this.#e.run("call",e)}setOnline(e){return this.#e.
run("setOnline",e)}stats(){return this.#e.run("stats")}async messages(e,i){return i!==void 0&&zn(i),this.#e.run("message\
s",e,i)}status(e){return this.#e.observe({of:"status"},e)}outbox(e){return this.#e.observe({of:"outbox"},e)}timelines(e){
return this.#e.observe({of:"timelines"},e)}totals(e){let i=n=>e(Array.isArray(n)?Ne(n):n);return this.#e.observe({of:"ti\
melines",totals:!0},i)}window(e,i,n,s){return J("last",i),J("count",n),this.#e.observe({of:"window",timeline:e,last:i,count:n},
s)}consume(e,i){this.#e.consume(e,i)}close(){return this.#e.close()}logout(){return this.#e.run("logout")}};function qi(t){return new Promise(e=>t.aborted?e(0):t.addEventListener("abort",e))}var ji=class{constructor(e,i,n,s){this.
name=e;this.fenced=i;this.ended=n;this.hold=s;this.#i=e+`
fenced`,this.#o=e+`
term `;let o={signal:n};n.addEventListener("abort",()=>this.#e.abort()),globalThis.document?.addEventListener("freeze",()=>this.#r(
!0),o),globalThis.document?.addEventListener("resume",()=>this.#r(!1),o),globalThis.addEventListener?.("pagehide",r=>r.persisted&&
this.#r(!0),o),globalThis.addEventListener?.("pageshow",()=>this.#r(!1),o)}name;fenced;ended;hold;#e=new AbortController;#t=!1;#n=!1;#s=Promise.
resolve();#i;#o;run(){let e=()=>this.#d().finally(()=>this.#s);return this.fenced?navigator.locks.request(this.#i,{mode:"\
shared"},e):e()}async takeOver(e){let{held:i=[]}=await navigator.locks.query(),n=i.find(o=>o.name===this.name)?.clientId;
!(this.fenced&&i.some(o=>o.name===this.#i&&o.clientId===n))||this.#t||!e()||(this.#n=!0,this.#e.abort())}#r(e){e!==this.#t&&
(this.#t=e,this.#e.abort())}async#d(){for(;!this.ended.aborted;){let e=this.#e=new AbortController,i=this.#n?{steal:!0}:
{signal:e.signal};this.#n=!1;try{this.#t?await qi(e.signal):await navigator.locks.request(this.name,i,()=>this.#c(e))}catch(n){
if(n.name!=="AbortError")throw n}finally{e.abort()}}}async#c(e){if(e.signal.aborted)return;let i=He(),n=navigator.locks.
request(this.#o+i,async()=>{let{held:s=[]}=await navigator.locks.query(),r=s.filter(a=>a.name.startsWith(this.#o)).map(a=>a.
name.slice(this.#o.length)).filter(a=>a!==i);e.signal.aborted||await this.hold({id:i,rivals:r,over:e.signal,end:()=>e.abort()})});
this.#s=Promise.allSettled([this.#s,n]),await Promise.race([qi(e.signal),n]),this.fenced&&this.#t||await n}};var Od=5e3,Ni=class{constructor(e,i){this.host=e;this.term=i}host;term;#e=new Map;#t=[];#n;#s=Promise.resolve();async run(){
let{id:e,over:i}=this.term,n;this.#o();try{n=await this.host.openStore();let r=d=>this.#i({is:"event",from:e,event:d}),a=this.#n=
await ct.open({...this.host.options,store:n,onEvent:r});a.observe({of:"status"},({phase:d,error:c})=>{d==="failed"&&c.reason!==
"CLOSED"&&this.#r(c)}),this.host.consumers.forEach((d,c)=>a.consume(c,d)),this.#o()}catch(r){this.#r(lt(r))}await qi(i),
this.host.say({is:"resigned",from:e}),await Promise.all([this.#n?.close(),this.#n?.run("setOnline",!1)]),n?.close?.();let s=new AbortController,
o=setTimeout(()=>s.abort(),Od);await Promise.allSettled(this.#t.map(r=>this.#l(r,s.signal,()=>{}))),clearTimeout(o)}consume(e,i){
this.#n?.consume(e,i)}hear(e){if(!(this.term.over.aborted||e.to&&e.to!==this.term.id))switch(e.is){case"who":return this.#o(
e.from);case"resigned":return this.#o();case"request":return this.#d(e.from,e.id,e.request);case"unsubscribe":return this.#e.
get(e.from)?.observations.get(e.id)?.(),void this.#e.get(e.from)?.observations.delete(e.id)}}#i(e){this.term.over.aborted||
this.host.say(e)}#o(e){this.#i({is:this.#n?"holder":"opening",from:this.term.id,to:e})}#r(e){this.term.over.aborted||(this.#t=
[...this.#e.keys()].filter(i=>i!==this.host.id),this.#i({is:"failed",from:this.term.id,error:e}))}#d(e,i,n){let s=this.#n,
o=this.#a(e),r=this.term.id,a=b=>this.#i({is:"result",from:r,to:e,id:i,result:b});if("query"in n){let b=Z=>this.#c(Z,a),
k=n.query.of==="status"?b:a;return void o.observations.set(i,s.observe(n.query,k))}let{command:d,args:c}=n;d==="watch"&&
(o.watch=c),d==="setOnline"&&this.#i({is:"online",from:r,online:!!c[0]}),(d==="watch"?this.#m():s.run(d,...c)).then(a,b=>this.#i(
{is:"result",from:r,to:e,id:i,error:lt(b)})).then(()=>d==="logout"&&this.#r(lt(_e())))}#c(e,i){let n=async()=>{e.phase===
"stopped"&&await this.#n.options.store.scan("","").catch(()=>{})};this.#s=this.#s.then(n).then(()=>i(e))}#a(e){let i=this.#e.
get(e);if(i)return i;let n={observations:new Map,watch:[[],[]]};this.#e.set(e,n);let s=()=>(this.#e.delete(e),n.observations.
forEach(o=>o()),this.#m());return this.#l(e,this.term.over,s).catch(()=>{}),n}#l(e,i,n){return navigator.locks.request(`${this.
host.name}/${e}`,{signal:i},n)}#m(){let e=i=>[...new Set([...this.#e.values()].flatMap(n=>n.watch[i]))];return this.#n.run(
"watch",e(0),e(1))}};function lt(t){let{reason:e,message:i}=F(t,"STORE");return{reason:e,message:i}}var es="records",vr=0,yr=t=>[t];async function is(t,e){let i=new ts(t,e);return await i.open(),{async scan(n,s){if(s<n)return[];let o=IDBKeyRange.bound(
n,s),[r,a]=await i.transact("readonly",c=>[c.getAllKeys(o),c.getAll(o)]),d=a.result;return r.result.map((c,g)=>[c,d[g]])},
commit:n=>i.transact("readwrite",s=>{for(let[o,r]of n.deletes)o<=r&&s.delete(IDBKeyRange.bound(o,r));for(let[o,r]of n.puts)
s.put(r,o)}),close:()=>i.end()}}var Xn=()=>new S("STORE","the browser has cleared the local store"),Ad=["InvalidStateErr\
or","AbortError","UnknownError"],ts=class{constructor(e,i){this.name=e;this.term=i}name;term;#e;#t;#n;#s;async open(){try{
if(this.#t=await this.#o(),!this.term)return;let{rivals:e}=this.term;await this.#r("readwrite",i=>{i.delete(IDBKeyRange.
lowerBound([]));for(let n of e)i.put("",yr(n))})}catch(e){throw this.end(F(e,"STORE"))}}end(e=new S("STORE","the local s\
tore is closed")){return this.#e?.close(),this.#s??=e}transact(e,i){return this.#r(e,i).catch(async n=>{if(this.#s||!Ad.
includes(n?.name))throw n;return await(this.#n??=this.#i().finally(()=>this.#n=void 0)),this.#r(e,i)}).catch(n=>Promise.
reject(this.#s??F(n,"STORE")))}async#i(){this.#e.close(),await this.#o()!==this.#t&&this.end(Xn())}async#o(){let e=B(globalThis.
indexedDB,"IndexedDB","pass a store of your own").open(this.name,1),i=await new Promise((n,s)=>{e.onupgradeneeded=()=>{if(!this.#e)
return void e.result.createObjectStore(es).put(Math.random(),vr);this.end(Xn()),e.transaction.abort()},e.onsuccess=()=>n(
e.result),e.onerror=()=>s(e.error?.name==="VersionError"?this.end(si()):e.error)});i.onversionchange=({newVersion:n})=>this.
end(n===null?Xn():si());try{return(await Zn(i,"readonly",n=>n.get(vr))).result}finally{this.#e=i,this.#s&&i.close()}}async#r(e,i){
let{term:n}=this;if(this.#s||n?.over.aborted)throw this.end();if(!n)return Zn(this.#e,e,i);let s=yr(n.id),o;try{let r=await Zn(
this.#e,e,a=>(e==="readonly"?o=a.count(s):(a.add("",s),a.delete(s)),i(a)));if(!o?.result)return r}catch(r){if(r.name!=="\
ConstraintError")throw r}throw n.end(),this.end()}};function Zn(t,e,i){return new Promise((n,s)=>{let o=t.transaction(es,
e,{durability:"strict"});o.onabort=()=>s(o.error??"the transaction was aborted");try{let r=i(o.objectStore(es));o.oncomplete=
()=>n(r),o.commit?.()}catch(r){s(r),o.abort()}})}async function os(t){B(globalThis.navigator?.locks,"navigator.locks","use Device.open"),B(globalThis.BroadcastChannel,"B\
roadcastChannel","use Device.open"),mr(t);let e=new ss(t);return await e.run("stats"),new Ui(t.user,e)}var wr=1e3,Dd=2,ns=6,
ss=class{constructor(e){this.options=e;this.#t=e.name??`tidemark/${e.user}#${e.device}`,this.#n=new BroadcastChannel(this.#t);
let{signal:i}=this.#s;this.#d=new ji(this.#t,!e.store,i,n=>this.#P(n)),this.#i=navigator.locks.request(`${this.#t}/${this.#e}`,
()=>{this.#n.onmessage=({data:s})=>this.#S(s),this.#y({is:"who",from:this.#e});let n=setInterval(()=>this.#O(),wr);return this.#d.
run().finally(()=>clearInterval(n))}).catch(n=>this.#x(F(n,"STORE"))),this.observe({of:"status"},n=>this.#f=n)}options;#e=He();#t;#n;#s=new AbortController;#i;#o=new Map;#r=new Map;#d;#c=0;#a;#l;#m=0;#p=!1;#h=Date.
now();#f={phase:"connecting",clusterAvailable:!1,clockOffset:0,clockError:0};#g;#u=!1;get clockOffset(){return this.#f.clockOffset}run(e,...i){
return e==="logout"&&this.#s.signal.aborted?this.#b():(e==="watch"&&(this.#g=i),e==="setOnline"&&(this.#u=!i[0]),new Promise(
(n,s)=>{this.#s.signal.throwIfAborted(),this.#v({request:{command:e,args:structuredClone(i)},resolve:n,reject:s})}))}observe(e,i){
let n=this.#v({request:{query:e},resolve:i});return this.#s.signal.aborted?this.#M(n):this.#p&&e.of==="status"&&queueMicrotask(
()=>this.#k(n,this.#f)),()=>{this.#o.delete(n),this.#a&&this.#y({is:"unsubscribe",from:this.#e,to:this.#a,id:n})}}consume(e,i){
this.#r.set(e,i),this.#l?.consume(e,i)}async close(){this.#a&&await this.run("markRead","",0).catch(()=>{}),this.#x(_e()),
await this.#i}async#b(){await this.#i,await navigator.locks.request(this.#t,{ifAvailable:!0},async e=>{if(!e)throw _e();
let i=await(this.options.store??is)(this.#t);await oi(i).finally(()=>i.close?.())})}#v(e){let i=++this.#c;return this.#o.
set(i,e),this.#a&&this.#y({is:"request",from:this.#e,to:this.#a,id:i,request:e.request}),i}#y(e){this.#s.signal.aborted||
((!e.to||e.to!==this.#e&&e.to!==this.#l?.term.id)&&this.#n.postMessage(e),queueMicrotask(()=>this.#S(e)))}#S(e){if(!this.#s.
signal.aborted&&(this.#l?.hear(e),!(e.to&&e.to!==this.#e)))switch((e.is==="opening"||e.is==="holder"||e.is==="result")&&
this.#A(e.from),e.is){case"holder":return this.#T(e.from);case"result":return e.from===this.#a?this.#k(e.id,e.result,e.error):
void 0;case"online":return void(this.#u=!e.online);case"event":return this.options.onEvent?.(e.event);case"failed":return this.#x(
new S(e.error.reason,e.error.message))}}#T(e){if(e===this.#a)return;let i=!!this.#a;this.#a=e,this.#p=!1,this.#w(e,i),this.#u&&
this.#v({request:{command:"setOnline",args:[!1]},resolve(){}}),this.#g&&this.#v({request:{command:"watch",args:this.#g},
resolve(){}})}#w(e,i=!0){let n=this.#e;for(let[s,o]of this.#o)o.repeated=i,i&&"query"in o.request&&this.#y({is:"unsubscr\
ibe",from:n,to:e,id:s}),this.#y({is:"request",from:n,to:e,id:s,request:o.request})}#k(e,i,n){let s=this.#o.get(e);s&&"co\
mmand"in s.request&&this.#o.delete(e),!n||s?.repeated&&n.reason==="MESSAGE_ID_CONFLICT"?s?.resolve(i):s?.reject?.(new S(
n.reason,n.message))}#x(e){if(!this.#s.signal.aborted){this.#s.abort(e),this.#n.close();for(let i of this.#o.keys())this.#M(
i)}}#M(e){let{request:i,reject:n}=this.#o.get(e),s=this.#s.signal.reason,o={...this.#f,phase:"failed",error:lt(s)};"quer\
y"in i&&i.query.of==="status"&&queueMicrotask(()=>this.#k(e,o)),n?.(s)}async#P(e){let{options:i}=this,n=this.#t,s=()=>i.
store?.(n)??is(n,e),o={id:this.#e,name:n,options:i,consumers:this.#r,openStore:s,say:this.#y.bind(this)};this.#l=new Ni(
o,e),await this.#l.run()}#O(){if(this.#s.signal.aborted)return;let e=Date.now()-this.#h>ns*wr;if(this.#h=Date.now(),e&&this.#a&&
this.#a!==this.#l?.term.id&&this.#w(this.#a),++this.#m%Dd===0&&this.#y({is:"who",from:this.#e}),!(this.#m<ns)){if(!this.#p){
this.#p=!0;let i=lt(L("the tab that holds the store does not answer"));this.#D({...this.#f,phase:"connecting",error:i})}
this.#d.takeOver(()=>this.#m>=ns).catch(()=>{})}}#A(e){this.#m=0,!(e!==this.#a||!this.#p)&&(this.#p=!1,this.#w(e))}#D(e){
for(let[i,{request:n}]of this.#o)"query"in n&&n.query.of==="status"&&queueMicrotask(()=>this.#k(i,e))}};function rs(t,e=B(globalThis.WebSocket,"WebSocket","pass one")){return Cs(t,(i,n)=>{let s=new e(i.replace(/^http/,"ws")+
"/v1/connect","tidemark.v1.json"),o=[];return s.addEventListener("open",()=>{o?.forEach(r=>s.send(r)),o=void 0}),s.addEventListener(
"message",({data:r})=>{try{n.frame(JSON.parse(String(r)))}catch(a){n.closed(a)}}),s.addEventListener("error",()=>n.closed(
L("the WebSocket has failed"))),s.addEventListener("close",()=>n.closed(L("the WebSocket was closed"))),{send:r=>o?o.push(
JSON.stringify(r)):s.send(JSON.stringify(r)),close:()=>s.close()}})}async function Ft(t,e,i){let n=i?{Authorization:"Bearer "+i}:void 0,s=await fetch("api/"+t,e&&{method:"POST",headers:n,body:JSON.
stringify(e)});if(s.status===401)throw new ve("This device was signed out. Wipe it, and sign in again.");if(!s.ok)throw new Error(
await s.text());return s.json()}var kr=async()=>(await Ft("gateways")).map(t=>t.startsWith("/")?location.origin+t:t),xr=()=>Ft(
"search-server"),Fi=(t,e)=>Ft("sign-in",{user:t,device:e}),Li=class{constructor(e){this.session=e}session;token=()=>Ft("\
token",{},this.session);create(e){return this.#e("conversations",e)}openGroups(){return this.#e("open-groups",{})}join(e){
return this.#e("join",{conversation:e})}leave(e){return this.#e("leave",{conversation:e})}add(e,i){return this.#e("membe\
rs",{conversation:e,members:i})}remove(e,i){return this.#e("remove",{conversation:e,user:i})}rename(e,i){return this.#e(
"rename",{conversation:e,title:i})}pushKey(){return this.#e("push-key",{})}subscribe(e){return this.#e("subscription",{subscription:e})}async#e(e,i){
return Ft(e,i,await this.token())}};var Tr=11;function _d(t,e){var i=e.attributes,n,s,o,r,a;if(!(e.nodeType===Tr||t.nodeType===Tr)){for(var d=i.length-1;d>=
0;d--)n=i[d],s=n.name,o=n.namespaceURI,r=n.value,o?(s=n.localName||s,a=t.getAttributeNS(o,s),a!==r&&(n.prefix==="xmlns"&&
(s=n.name),t.setAttributeNS(o,s,r))):(a=t.getAttribute(s),a!==r&&t.setAttribute(s,r));for(var c=t.attributes,g=c.length-
1;g>=0;g--)n=c[g],s=n.name,o=n.namespaceURI,o?(s=n.localName||s,e.hasAttributeNS(o,s)||t.removeAttributeNS(o,s)):e.hasAttribute(
s)||t.removeAttribute(s)}}var Bi,Ed="http://www.w3.org/1999/xhtml",j=typeof document>"u"?void 0:document,Cd=!!j&&"conten\
t"in j.createElement("template"),Rd=!!j&&j.createRange&&"createContextualFragment"in j.createRange();function Id(t){var e=j.
createElement("template");return e.innerHTML=t,e.content.childNodes[0]}function Ud(t){Bi||(Bi=j.createRange(),Bi.selectNode(
j.body));var e=Bi.createContextualFragment(t);return e.childNodes[0]}function qd(t){var e=j.createElement("body");return e.
innerHTML=t,e.childNodes[0]}function jd(t){return t=t.trim(),Cd?Id(t):Rd?Ud(t):qd(t)}function Hi(t,e){var i=t.nodeName,n=e.
nodeName,s,o;return i===n?!0:(s=i.charCodeAt(0),o=n.charCodeAt(0),s<=90&&o>=97?i===n.toUpperCase():o<=90&&s>=97?n===i.toUpperCase():
!1)}function Nd(t,e){return!e||e===Ed?j.createElement(t):j.createElementNS(e,t)}function Ld(t,e){for(var i=t.firstChild;i;){
var n=i.nextSibling;e.appendChild(i),i=n}return e}function as(t,e,i){t[i]!==e[i]&&(t[i]=e[i],t[i]?t.setAttribute(i,""):t.
removeAttribute(i))}var Mr={OPTION:function(t,e){var i=t.parentNode;if(i){var n=i.nodeName.toUpperCase();n==="OPTGROUP"&&
(i=i.parentNode,n=i&&i.nodeName.toUpperCase()),n==="SELECT"&&!i.hasAttribute("multiple")&&(t.hasAttribute("selected")&&!e.
selected&&(t.setAttribute("selected","selected"),t.removeAttribute("selected")),i.selectedIndex=-1)}as(t,e,"selected")},
INPUT:function(t,e){as(t,e,"checked"),as(t,e,"disabled"),t.value!==e.value&&(t.value=e.value),e.hasAttribute("value")||t.
removeAttribute("value")},TEXTAREA:function(t,e){var i=e.value;t.value!==i&&(t.value=i);var n=t.firstChild;if(n){var s=n.
nodeValue;if(s==i||!i&&s==t.placeholder)return;n.nodeValue=i}},SELECT:function(t,e){if(!e.hasAttribute("multiple")){for(var i=-1,
n=0,s=t.firstChild,o,r;s;)if(r=s.nodeName&&s.nodeName.toUpperCase(),r==="OPTGROUP")o=s,s=o.firstChild,s||(s=o.nextSibling,
o=null);else{if(r==="OPTION"){if(s.hasAttribute("selected")){i=n;break}n++}s=s.nextSibling,!s&&o&&(s=o.nextSibling,o=null)}
t.selectedIndex=i}}},Bt=1,Pr=11,Or=3,Ar=8;function Ae(){}function Fd(t){if(t)return t.getAttribute&&t.getAttribute("id")||
t.id}function Bd(t){return function(i,n,s){if(s||(s={}),typeof n=="string")if(i.nodeName==="#document"||i.nodeName==="HT\
ML"){var o=n;n=j.createElement("html"),n.innerHTML=o}else if(i.nodeName==="BODY"){var r=n;n=j.createElement("html"),n.innerHTML=
r;var a=n.querySelector("body");a&&(n=a)}else n=jd(n);else n.nodeType===Pr&&(n=n.firstElementChild);var d=s.getNodeKey||
Fd,c=s.onBeforeNodeAdded||Ae,g=s.onNodeAdded||Ae,b=s.onBeforeElUpdated||Ae,k=s.onElUpdated||Ae,Z=s.onBeforeNodeDiscarded||
Ae,ee=s.onNodeDiscarded||Ae,rn=s.onBeforeElChildrenUpdated||Ae,an=s.skipFromChildren||Ae,Kt=s.addChild||function(p,h){return p.
appendChild(h)},mt=s.childrenOnly===!0,he=Object.create(null),Wt=[];function Vt(p){Wt.push(p)}function ys(p,h){if(p.nodeType===
Bt)for(var P=p.firstChild;P;){var w=void 0;h&&(w=d(P))?Vt(w):(ee(P),P.firstChild&&ys(P,h)),P=P.nextSibling}}function zt(p,h,P){
Z(p)!==!1&&(h&&h.removeChild(p),ee(p),ys(p,P))}function dn(p){if(p.nodeType===Bt||p.nodeType===Pr)for(var h=p.firstChild;h;){
var P=d(h);P&&(he[P]=h),dn(h),h=h.nextSibling}}dn(i);function cn(p){g(p);for(var h=p.firstChild;h;){var P=h.nextSibling,
w=d(h);if(w){var x=he[w];x&&Hi(h,x)?(h.parentNode.replaceChild(x,h),Jt(x,h)):cn(h)}else cn(h);h=P}}function sa(p,h,P){for(;h;){
var w=h.nextSibling;(P=d(h))?Vt(P):zt(h,p,!0),h=w}}function Jt(p,h,P){var w=d(h);if(w&&delete he[w],!P){var x=b(p,h);if(x===
!1||(x instanceof HTMLElement&&(p=x,dn(p)),t(p,h),k(p),rn(p,h)===!1))return}p.nodeName!=="TEXTAREA"?oa(p,h):Mr.TEXTAREA(
p,h)}function oa(p,h){var P=an(p,h),w=h.firstChild,x=p.firstChild,Fe,oe,Be,Yt,ge;e:for(;w;){for(Yt=w.nextSibling,Fe=d(w);!P&&
x;){if(Be=x.nextSibling,w.isSameNode&&w.isSameNode(x)){w=Yt,x=Be;continue e}oe=d(x);var Xt=x.nodeType,be=void 0;if(Xt===
w.nodeType&&(Xt===Bt?(Fe?Fe!==oe&&((ge=he[Fe])?Be===ge?be=!1:(p.insertBefore(ge,x),oe?Vt(oe):zt(x,p,!0),x=ge,oe=d(x)):be=
!1):oe&&(be=!1),be=be!==!1&&Hi(x,w),be&&Jt(x,w)):(Xt===Or||Xt==Ar)&&(be=!0,x.nodeValue!==w.nodeValue&&(x.nodeValue=w.nodeValue))),
be){w=Yt,x=Be;continue e}oe?Vt(oe):zt(x,p,!0),x=Be}if(Fe&&(ge=he[Fe])&&Hi(ge,w))P||Kt(p,ge),Jt(ge,w);else{var mn=c(w);mn!==
!1&&(mn&&(w=mn),w.actualize&&(w=w.actualize(p.ownerDocument||j)),Kt(p,w),cn(w))}w=Yt,x=Be}sa(p,x,oe);var ks=Mr[p.nodeName];
ks&&ks(p,h)}var C=i,Qt=C.nodeType,ws=n.nodeType;if(!mt){if(Qt===Bt)ws===Bt?Hi(i,n)||(ee(i),C=Ld(i,Nd(n.nodeName,n.namespaceURI))):
C=n;else if(Qt===Or||Qt===Ar){if(ws===Qt)return C.nodeValue!==n.nodeValue&&(C.nodeValue=n.nodeValue),C;C=n}}if(C===n)ee(
i);else{if(n.isSameNode&&n.isSameNode(C))return;if(Jt(C,n,mt),Wt)for(var ln=0,ra=Wt.length;ln<ra;ln++){var un=he[Wt[ln]];
un&&zt(un,un.parentNode,!1)}}return!mt&&C!==i&&i.parentNode&&(C.actualize&&(C=C.actualize(i.ownerDocument||j)),i.parentNode.
replaceChild(C,i)),C}}var Hd=Bd(_d),Dr=Hd;function f(t,e={},...i){let n=document.createElement(t);for(let[s,o]of Object.entries(e))o!==!1&&o!==void 0&&n.setAttribute(
s,String(o));return n.append(...i.filter(s=>!!s)),n}var De=t=>Object.keys(t).filter(e=>t[e]).join(" "),m=(t,e)=>t.querySelector(
e),Le=t=>document.importNode(m(document,"#"+t).content.firstElementChild,!0);function se(t,e){Dr(t,f(t.localName,{},...e),
{childrenOnly:!0,getNodeKey:i=>i instanceof HTMLElement?i.dataset.key:void 0,onBeforeElUpdated(i,n){return n.toggleAttribute(
"open",i.hasAttribute("open")),!i.isEqualNode(n)}})}function N(t,e){t.textContent!==e&&(t.textContent=e)}function pe(t,e){
t.addEventListener("click",i=>{let n=i.target.closest("button");n&&e(n.dataset)})}async function Ht(t,e){let i=t.querySelectorAll(
"button");i.forEach(n=>n.disabled=!0);try{await e(),m(t,".error").textContent=""}catch(n){m(t,".error").textContent=n.message}
i.forEach(n=>n.disabled=!1)}function $i(t,e){t.onsubmit=i=>{i.preventDefault(),Ht(t,()=>e(n=>String(new FormData(t).get(
n)??"").trim()))}}function Gi(t,e){return e.dataset.colour=String([...t].reduce((i,n)=>(i*31+n.codePointAt(0))%1009,0)%6),
e}var Ki="service:chat",A=t=>de(t).replace(/^user:/,"");var $t=50,Wi=class{constructor(e,i){this.account=e;this.timeline=i}account;timeline;window;members=[];count=0;#e;#t=0;get id(){
return this.timeline.id}get isGroup(){return!!this.timeline.attributes?.title}get partner(){return this.timeline.attributes?.
between?.split(" ").find(e=>e!==this.account.principal)}get title(){return this.timeline.attributes?.title??A(this.partner)}get moderates(){
return this.timeline.role==="moderator"}get others(){return this.partner?[A(this.partner)]:this.members.filter(e=>e.principal!==
this.account.principal).map(e=>e.name)}show(e){e<=this.count||(this.count=e,this.#e?.(),this.#e=this.account.device.window(
this.id,0,e,i=>{this.window=i,this.account.changed()}))}async readMembers(){let e=++this.#t,i={list_participants:{timeline:this.
id,page_size:1e3}},n=await this.account.device.call(i).catch(()=>{});!n?.list_participants||e!==this.#t||(this.members=(n.
list_participants.participants??[]).map(({user:s,role:o})=>({principal:s,name:A(s),moderator:o==="PARTICIPANT_ROLE_MODER\
ATOR"})),this.account.changed())}close(){this.#e?.(),this.window=void 0,this.count=0}};var _r=2e3,Vi=class{constructor(e,i,n){this.principal=e;this.device=i;this.changed=n}principal;device;changed;online=new Map;typing=new Map;#e=new Map;#t="";#n="";#s=-1/0;async watch(e,i){
let n=JSON.stringify([e,i]);n!==this.#n&&(this.#n=n,i!==this.#t&&(this.#t=i,this.#e.clear(),this.typing.clear()),await this.
device.watch(e,i?[i]:[]),await this.readCursors())}async readCursors(){if(!this.#t)return;let e={list_cursors:{timeline:this.#t,
page_size:1e3}};(await this.device.call(e).catch(()=>{}))?.list_cursors?.cursors?.forEach(n=>this.#i(n)),this.changed()}take({
presence:e,receipt:i,signal:n}){if(e&&this.online.set(A(e.user),!!e.devices),i&&this.#i(i),n?.type==="typing"&&n.timelines?.
includes(this.#t)&&n.sender!==this.principal){let o=A(n.sender);clearTimeout(this.typing.get(o)),this.typing.set(o,setTimeout(
()=>this.stopTyping(o),2*_r))}this.changed()}stopTyping(e){clearTimeout(this.typing.get(e)),this.typing.delete(e)&&this.
changed()}signalTyping(){if(performance.now()-this.#s<_r)return;this.#s=performance.now();let e={timelines:[this.#t],sender:this.
principal,type:"typing"};this.device.call({signal:e}).catch(()=>{})}reached(e,i,n){return e.filter(s=>(this.#e.get(s)?.[i]??
0)>=n)}#i(e){if(e.timeline!==this.#t)return;let i=A(e.reader),{delivered:n=0,read:s=0}=this.#e.get(i)??{};this.#e.set(i,
{delivered:Math.max(n,Number(e.delivered_seq_id??0)),read:Math.max(s,de(e.reader)===e.reader?Number(e.read_seq_id??0):0)})}};var zi=class{constructor(e,i,n,s){this.principal=e;this.device=i;this.backend=n;this.changed=s;this.user=A(e),this.live=
new Vi(e,i,s),i.status(o=>{let r=o.phase==="online"&&this.status?.phase!=="online";this.status=o,o.phase==="online"?this.
live.readCursors():this.live.online.clear(),(r||this.current?.members.length===0)&&this.current?.readMembers(),s()}),i.outbox(
o=>{this.outbox=o,s()}),i.timelines(o=>this.#d(o.filter(r=>r.id.startsWith("conv/")))),i.totals(({badge:o})=>{this.badge=
o,s()})}principal;device;backend;changed;user;live;status;outbox=[];badge=0;openId="";#e=new Map;#t=[];#n;#s;#i=new Set;get conversations(){
return[...this.#e.values()].filter(e=>e.title)}get current(){let e=this.#e.get(this.openId);return e?.title?e:void 0}open(e){
let i=this.#e.get(this.openId);i&&i.id!==e&&(i.close(),this.device.follow(i.id,O.Background)),this.openId=e,(!i||i.id!==
e)&&this.#o(e),this.#d(this.#t)}async leave(e){this.#i.add(e);try{await this.backend.leave(e)}catch(i){throw this.#i.delete(
e),i}}forget(e){return e===this.openId&&(this.openId=""),this.device.forget(e)}watch(){let e=this.current?.timeline.left?
void 0:this.current,i=e?.members.map(s=>s.principal)??[],n=new Set([...i,...this.conversations.flatMap(s=>s.partner??[])]);
n.delete(this.principal),this.live.watch([...n].slice(0,1024).sort(),e?.id??"")}take(e){e.kind==="news"&&this.live.take(
e.frame),!(e.kind!=="arrived"||e.timeline!==this.openId)&&(this.live.stopTyping(A(e.new.sender)),e.new.sender===Ki&&this.
current?.readMembers())}#o(e){this.#s?.(),this.#n=void 0,this.#s=void 0,!(!e||this.#e.has(e))&&(this.#s=this.device.window(
e,0,1,({timeline:i})=>{i.hidden&&(this.#n=i,this.#d(this.#t))}))}#r(){let e=this.current;!e||e.count>0||(this.device.follow(
e.id,O.OnScreen),e.show($t),e.readMembers())}#d(e){this.#t=e,e.some(n=>n.id===this.#n?.id)&&(this.#n=void 0);let i=this.#e;
this.#e=new Map;for(let n of this.#n?[this.#n,...e]:e){if(n.left&&this.#i.delete(n.id)){this.forget(n.id);continue}let s=i.
get(n.id)??new Wi(this,n);s.timeline=n,this.#e.set(n.id,s),i.delete(n.id)}i.forEach(n=>n.close()),this.#r(),this.changed()}};function Ji(t,e){let i=document.body.appendChild(Le(t)),n=m(i,"form");return $i(n,s=>e(s).then(()=>i.close())),m(i,".dis\
miss").onclick=()=>i.close(),i.onclose=()=>i.remove(),i.showModal(),{form:n,run:s=>Ht(n,()=>s().then(()=>i.close()))}}var Er=t=>t.
split(/[\s,]+/).filter(Boolean);async function Cr({backend:t,conversations:e},i){let{form:n,run:s}=Ji("create",d=>t.create(
{title:d("title"),members:Er(d("members")),open:!!d("open"),hide_history:!!d("hide")}).then(i));pe(n,({join:d})=>d&&s(()=>t.
join(d).then(i)));let o=new Set(e.filter(d=>!d.timeline.left).map(d=>d.id)),a=(await t.openGroups().catch(()=>[])).filter(
({id:d})=>!o.has(d)).map(({id:d,title:c})=>f("li",{},f("span",{},c),f("button",{type:"button",class:"plain","data-join":d,
"aria-label":"Join "+c},"Join")));se(m(n,".people"),a),m(n,".directory").hidden=a.length===0}async function Rr(t){let{account:e,
id:i}=t,{form:n,run:s}=Ji("members",r=>e.backend.add(i,Er(r("members"))));m(n,".leave").onclick=()=>s(()=>e.leave(i)),pe(
n,({remove:r})=>r&&s(()=>e.backend.remove(i,r)));let o=()=>se(m(n,".people"),t.members.map(r=>$d(t,r)));o(),await t.readMembers(),
o()}function $d({account:t,moderates:e},{name:i,moderator:n}){let s=i===t.user,o=s||t.live.online.get(i),r=[s&&"you",n&&
"moderator",o&&!s&&"online"].filter(Boolean).join(", "),a={type:"button",class:"plain danger","data-remove":i,"aria-labe\
l":"Remove "+i};return f("li",{class:De({online:o}),"data-key":i},f("span",{},i,r&&f("small",{}," "+r)),e&&!s&&f("button",
a,"Remove"))}var Ur="chat.devices",Ir=["laptop","phone","tablet"],qr=()=>{},Y=()=>JSON.parse(localStorage.getItem(Ur)??"[]");function jr(t){
addEventListener("storage",qr=t),t()}function ds(t){localStorage.setItem(Ur,JSON.stringify(t)),qr()}var Nr=()=>`${Ir[Y().
length%Ir.length]}-${crypto.randomUUID().slice(0,8)}`;function ut(t){let e=Y(),i=e.findIndex(n=>n.device===t.device);ds(
i<0?[...e,t]:e.with(i,t))}var Lr=t=>ds(Y().filter(e=>e.device!==t)),Fr=(t,e)=>ds(Y().map(i=>i.device===t?{...i,cut:e}:i)),
cs=t=>Y().some(e=>e.device===t&&e.cut);var ls="service-worker.js",Gd=globalThis.trustedTypes?.createPolicy("service-worker",{createScriptURL:()=>ls});async function Br(t){
await navigator.serviceWorker.register(Gd?.createScriptURL(ls)??ls);let{pushManager:e}=await navigator.serviceWorker.ready,
i={userVisibleOnly:!0,applicationServerKey:t};try{return await e.subscribe(i)}catch(n){if(n.name!=="InvalidStateError")throw n;
return await(await e.getSubscription())?.unsubscribe(),e.subscribe(i)}}var Qi=class{constructor(e,i){this.device=e;this.
backend=i}device;backend;#e="";get on(){return Y().some(e=>e.device===this.device&&e.push)}async arePossible(){return"Pu\
shManager"in globalThis&&(this.#e=await this.backend.pushKey()),!!this.#e}async renew(){this.on&&Notification.permission===
"granted"?await this.backend.subscribe(await Br(this.#e)):this.on&&await this.turnOff()}async turnOn(){if(await Notification.
requestPermission()!=="granted")throw new Error("The browser blocks the notifications of this site.");await this.backend.
subscribe(await Br(this.#e)),this.#t(!0)}async turnOff(){!Y().some(i=>i.push&&i.device!==this.device)&&(await(await(await navigator.
serviceWorker.getRegistration())?.pushManager.getSubscription())?.unsubscribe(),this.#t(!1)),await this.backend.subscribe(),
this.#t(!1)}#t(e){let i=Y().find(n=>n.device===this.device);i&&ut({...i,push:e})}};function Hr(t){let e=()=>{let i=new URLSearchParams(
location.hash.slice(1)),[n,s]=[i.get("device"),i.get("conversation")];!n||!s||(history.replaceState(null,"",location.pathname+
location.search),t(n,s))};addEventListener("hashchange",e),e()}var us=new Map([["\u{1F44D}","Like"],["\u2764\uFE0F","Love"],["\u{1F602}","Laugh"]]);function $r(t,e,i){return{type:"rea\
ction",payload:e,attributes:{target:String(t),on:String(i)},silent:!0}}function Gr(t,e,i){let n=ae(i);if(!us.has(n))return;
let s=t.get(n)??new Set;i.attributes?.on==="true"?s.add(e):s.delete(e),s.size>0?t.set(n,s):t.delete(n)}var Kr={recalled:!0,text:"Message removed",replyTo:0},Gt=({type:t})=>t!=="reaction"&&t!=="about",ms=({reason:t})=>t==="P\
ARTICIPANTS_CHANGED"||t==="DIVERGED";function Xi(t){return{id:t.message_id,seq:u(t),sender:A(t.sender),text:ae(t),reactions:new Map,
time:new Date(t.client_time??t.server_time),replyTo:Number(t.attributes?.reply_to)||0,edited:!!t.revision,notice:t.sender===
Ki,...t.revision?.redacted&&Kr}}function Yi(t,e){return{id:t.id,seq:0,sender:e,text:ae(t),reactions:new Map,time:new Date(
t.clientTime||t.sinceMillis),replyTo:Number(t.attributes.reply_to)||0,pending:t}}function Wr(t,e){let i=t?.messages??[],
n=i.filter(Gt).map(Xi),s=new Map(n.map(r=>[r.seq,r])),o=(r,a)=>{let d=a.type==="reaction"&&s.get(Number(a.attributes?.target));
d&&Gr(d.reactions,r,a)};i.forEach(r=>o(A(r.sender),r));for(let r of t?.pending??[]){if(r.kind==="append"){Gt(r)?n.push(Yi(
r,e)):r.reason?Object.assign(s.get(Number(r.attributes.target))??{},{pending:r}):o(e,r);continue}let a=r.kind==="recall"?
Kr:{text:ae(r),edited:!0},d=s.get(r.target);ms(r)?n.push({...Yi(r,e),...a}):d&&Object.assign(d,{pending:r},!r.reason&&a)}
return n}var fs=t=>new Intl.DateTimeFormat(void 0,t).format,Vr=t=>t.toDateString()===new Date().toDateString(),Kd=fs({dateStyle:"\
long"}),Wd=fs({dateStyle:"medium"}),ps=fs({timeStyle:"short"}),hs=t=>Vr(t)?"Today":Kd(t),zr=t=>Vr(t)?ps(t):Wd(t);var Jr=await xr(),Vd=200,Zi=class{constructor(e){this.account=e}account;#e="";#t;#n;get answered(){return!!this.#t}ask(e,i){
let n=JSON.stringify([e,[...i].sort()]);if(!Jr||n===this.#e)return;this.#n?.abort(),[this.#e,this.#t,this.#n]=[n,void 0,
new AbortController];let{signal:s}=this.#n;e&&setTimeout(async()=>{let o=await this.#s(e,i,s).catch(()=>{});!o||s.aborted||
(this.#t=o,this.account.changed())},Vd)}hits(e){return(this.#t??[]).filter(i=>i.timeline===e).map(i=>({seq:Number(i.seq_id),
sender:A(i.sender),time:new Date(i.server_time),excerpt:(i.snippet??[]).map(({text:n,match:s})=>s?f("mark",{},n):n)}))}async#s(e,i,n){
n.throwIfAborted();let{backend:s,principal:o,user:r}=this.account,a=await s.token(),d=o===r?i.map(c=>({timeline:c})):[{prefix:"\
conv/"}];return(await Promise.all(d.map(c=>zd({query:e,...c},a,n)))).flat()}};async function zd(t,e,i){let n=await fetch(
Jr+"/tidemark.v1.SearchService/Search",{method:"POST",headers:{"Content-Type":"application/json",Authorization:"Bearer "+
e},signal:i,body:JSON.stringify({...t,type:"text",page_size:50})});if(!n.ok)throw new Error(await n.text());return(await n.
json()).hits??[]}var gs={All:()=>!0,Groups:t=>t.isGroup,People:t=>!t.isGroup},bs=50,en=class{constructor(e,i,n){this.root=e;this.account=
i;this.#e=m(e,".search"),this.#t=new Zi(i),this.#e.oninput=i.changed,pe(e,({folder:s,conversation:o,seq:r})=>{o&&n(o,Number(
r??0)),this.#n=s??this.#n,i.changed()})}root;account;#e;#t;#n="All";#s=0;focus(e){(this.root.querySelector(`[data-conver\
sation="${CSS.escape(e)}"]`)??this.#e).focus()}async render(){let e=++this.#s;se(m(this.root,".folders"),Object.keys(gs).
map(a=>this.#i(a)));let i=this.#e.value.trim(),n=this.account.conversations.filter(gs[this.#n]);this.#t.ask(this.account.
status?.phase==="online"?i:"",n.map(a=>a.id));let s=i?await this.#c(n,i):n.map(a=>this.#r(a));if(e!==this.#s)return;se(m(
this.root,".list"),s.slice(0,i?bs:void 0));let o=this.#t.answered?"here and on the server":"on this device",r=`${s.length}\
 found ${o}${s.length>bs?`, ${bs} shown`:""}`;N(m(this.root,".note"),i?r:s.length?"":"No conversations yet")}#i(e){let i={
"data-folder":e,"aria-pressed":String(e===this.#n)};return f("button",i,e,Qr(this.account.conversations.filter(gs[e])))}#o(e){
let{outbox:i,user:n}=this.account,s=i.findLast(r=>r.timeline===e.id&&r.kind==="append"&&Gt(r)),{newest:o}=e.timeline;return s?
Yi(s,n):o&&Gt(o)?Xi(o):void 0}#r(e){let i=this.#o(e),n=i?.sender===this.account.user?"You: ":e.isGroup?`${i?.sender}: `:
"",o=this.account.outbox.some(d=>d.timeline===e.id&&ms(d))?"Not sent: open to decide":i?n+i.text:"No messages yet",r=e.timeline.
left?"You are no longer a member":o,a=e.id===this.account.openId&&"true";return f("li",{"data-key":e.id},f("button",{class:"\
row","data-conversation":e.id,"aria-current":a},...this.#d(e,i),f("span",{class:"flags"},e.timeline.muted&&Le("muted"),e.
timeline.pinned&&Le("pinned")),f("span",{class:"preview"},r),Qr([e])))}#d(e,i){let n=!e.isGroup&&this.account.live.online.
get(e.title),s=f("span",{class:De({avatar:!0,group:e.isGroup,online:n}),"aria-hidden":"true"},[...e.title][0].toUpperCase());
return[Gi(e.title,s),f("strong",{},e.title),n&&f("span",{class:"unseen"},"online"),i&&f("time",{},zr(i.time))]}async#c(e,i){
let n=new RegExp(i.replace(/[\\^$.*+?()[\]{}|]/g,"\\$&"),"iu");return(await Promise.all(e.map(async o=>{let r=(await this.
account.device.messages(o.id)).filter(c=>c.type==="text").map(Xi),a=r.filter(c=>!c.recalled&&n.test(c.text)),d=new Set([
...a,...r.filter(c=>c.recalled)].map(c=>c.seq));return[...a.map(c=>({c:o,...c,excerpt:Jd(c.text,n)})),...this.#t.hits(o.
id).filter(c=>!d.has(c.seq)).map(c=>({c:o,...c}))]}))).flat().sort((o,r)=>+r.time-+o.time).map(o=>f("li",{"data-key":`${o.
c.id} ${o.seq}`},f("button",{class:"row found","data-conversation":o.c.id,"data-seq":o.seq},...this.#d(o.c,o),f("span",{
class:"preview"},`${o.sender}: `,...o.excerpt))))}};function Qr(t){let{badge:e,badgeDialogs:i,unreadDialogs:n}=Ne(t.map(
o=>o.timeline)),s=e?" unread":i?"marked as unread":"unread, muted";return n>0&&f("span",{class:De({badge:!0,dot:!e,quiet:!i})},
e>0&&String(e),f("span",{class:"unseen"},s))}function Jd(t,e){let{index:n,0:s}=e.exec(t),o=n+s.length;return[n>30&&"\u2026",
t.slice(Math.max(0,n-30),n),f("mark",{},s),t.slice(o,o+30),t.length>o+30&&"\u2026"]}var tn=class{constructor(e,i){this.account=i;let n=m(e,".composer");this.#e=m(n,"textarea"),this.#t=m(e,".context"),m(this.#t,
"button").onclick=()=>this.#o(),n.onsubmit=s=>{s.preventDefault(),this.#r()},this.#e.oninput=()=>{this.#n.set(i.openId,{
...this.#s,text:this.#e.value}),i.live.signalTyping()},this.#e.onkeydown=s=>{s.key==="Escape"&&this.#o(),!(s.key!=="Ente\
r"||s.shiftKey||s.isComposing)&&(s.preventDefault(),n.requestSubmit())}}account;#e;#t;#n=new Map;get#s(){return this.#n.
get(this.account.openId)??{text:""}}reply(e){this.#i({text:this.#s.about?.edit?"":this.#s.text,about:{line:e,edit:!1}})}edit(e){
this.#i({text:e.text,about:{line:e,edit:!0}})}focus(){this.#e.focus()}render(){let{text:e,about:i}=this.#s;this.#e.value!==
e&&(this.#e.value=e),this.#t.hidden=!i,m(this.#t,"p").textContent=i?`${i.edit?"Editing":"Replying to "+i.line.sender}: ${i.
line.text}`:""}#i(e){this.#n.set(this.account.openId,e),this.render(),this.focus()}#o(){this.#i({text:this.#s.about?.edit?
"":this.#s.text})}async#r(){let{device:e,openId:i}=this.account,n=this.#s,{about:s}=n,o=n.text.trim();if(!o)return;let r=s?.
edit?s.line.replyTo:s?.line.seq,a={type:"text",payload:o,attributes:r?{reply_to:String(r)}:void 0};this.#i({text:""});try{
await(s?.edit?e.edit(i,s.line.seq,a):e.send(i,a))}catch{this.#n.set(i,n),this.render()}}};var Qd=/\b(https?:\/\/[^\s<>"\p{C}]+)/iu;function Yr(t){return t.split(Qd).flatMap((e,i)=>{if(i%2===0)return[e];let n=Yd(
e),s=URL.canParse(n)?new URL(n):void 0;return!s||s.username||s.password?[e]:[f("a",{href:s.href,target:"_blank",rel:"noo\
pener noreferrer"},n),e.slice(n.length)]})}function Yd(t){let e=t.split(")").length-t.split("(").length,i=t.length;for(;"\
.,;:!?'".includes(t[i-1])||t[i-1]===")"&&e-- >0;)i--;return t.slice(0,i)}var Xd={queued:"Waiting to be sent",sending:"Sending\u2026",sent:"Sent",unknown:"May have arrived; it will not arrive tw\
ice",rejected:"Not sent"};function Xr(t,e,i){let n=s=>s.sender===t.account.user;return e.flatMap((s,o)=>{let[r,a]=[e[o-1],
e[o+1]],d=hs(s.time),c=!r||hs(r.time)!==d,g=c&&f("li",{class:"day"},d);if(s.notice)return[g,f("li",{class:"notice","data\
-key":s.id},s.text)];let b=c||r.sender!==s.sender,{pending:k,recalled:Z}=s,ee=n(s),rn=!a||!n(a)||!a.seq,an=k?.state==="q\
ueued"||k?.state==="unknown",Kt=De({message:!0,own:ee,first:b,recalled:Z,waiting:an,failed:k?.reason}),mt=f("strong",{class:De(
{sender:!0,unseen:ee||!b||!t.isGroup})},s.sender);return[g,f("li",{class:Kt,"data-key":s.id,"data-seq":s.seq,tabindex:-1},
f("div",{class:"bubble"},Gi(s.sender,mt),s.replyTo>0&&Zd(e.find(he=>he.seq===s.replyTo)),f("span",{class:"text"},...Yr(s.
text)),f("time",{},s.edited&&!Z&&"edited \xB7 ",ps(s.time)),s.seq>0&&!Z&&!t.timeline.left&&ec(t,s,s.id===i)),!Z&&s.reactions.
size>0&&tc(t,s,s.id===i),k?ic(k):ee&&rn&&!t.timeline.left&&nc(t,s.seq))]})}function Zd(t){return f("span",{class:"quote"},
f("span",{class:"unseen"},"In reply to "),t?`${t.sender}: ${t.text}`:"an earlier message")}function ec(t,e,i){let n=e.sender===
t.account.user,s={"data-id":e.id,tabindex:!i&&-1},o=a=>f("button",{...s,"data-do":a},a),r=[...us].map(([a,d])=>f("button",
{...s,class:"emoji","data-do":"React","data-emoji":a,"aria-label":d},a));return f("div",{class:"actions"},o("Reply"),n&&
o("Edit"),n?o("Recall"):t.moderates&&o("Remove"),...r)}function tc(t,e,i){return f("div",{class:"reactions"},...[...e.reactions].
map(([n,s])=>f("button",{"data-do":"React","data-id":e.id,"data-emoji":n,title:[...s].join(", "),"aria-pressed":String(s.
has(t.account.user)),tabindex:!i&&-1,disabled:!!t.timeline.left&&""},`${n} ${s.size}`)))}function ic({id:t,state:e,reason:i,
detail:n}){let s=(r,a=r)=>!!i&&f("button",{"data-do":r,"data-id":t},a);if(i==="PARTICIPANTS_CHANGED")return f("p",{class:"\
state"},"The server was restored, and the members may have changed. Send this to those who are here now?",s("Retry","Sen\
d"),s("Discard"));if(i==="DIVERGED")return f("p",{class:"state"},"Not applied: the server has lost the message",s("Disca\
rd"));let o=i==="REFUSED"&&n?`: ${n}`:i&&` (${i})`;return f("p",{class:"state"},Xd[e],o,s("Retry"),s("Discard"))}function nc(t,e){
let i=t.account.live.reached(t.others,"read",e),n=t.account.live.reached(t.others,"delivered",e);if(!t.isGroup||!i.length)
return f("p",{class:"state"},i.length?"Read":n.length?"Delivered":"Sent");let s=f("summary",{},`Read by ${i.length} of ${t.
others.length}`);return f("details",{class:"receipt"},s,i.join(", "))}var Zr=36e5;function ea(t){let{account:e,id:i,timeline:n}=t,{device:s}=e,o={[n.pinned?"Unpin":"Pin to the top"]:()=>s.pin(
i,!n.pinned),"Mute for an hour":()=>s.muteUntil(i,Date.now()+Zr),"Mute for a day":()=>s.muteUntil(i,Date.now()+24*Zr),"M\
ark as unread":()=>(e.open(""),s.setMarkedUnread(i,!0)),"Clear and hide until the next message":()=>(e.open(""),s.hide(i))},
{form:r,run:a}=Ji("options",d=>e.backend.rename(i,d("title")));m(r,"h2").textContent=t.title,m(r,".rename").hidden=!t.moderates,
m(r,"input").value=t.title,se(m(r,".choices"),Object.keys(o).map(d=>f("button",{type:"button",class:"plain","data-action":d},
d))),pe(r,({action:d})=>d&&a(o[d]))}var sc=40,nn=class{constructor(e,i){this.root=e;this.account=i;this.#e=new tn(e,i),this.#t=m(e,".scroll"),this.#n=m(e,".\
messages"),m(e,".mute").onclick=()=>i.device.mute(i.openId,!i.current?.timeline.muted),m(e,".options").onclick=()=>ea(i.
current),m(e,".forget").onclick=()=>i.forget(i.openId),m(e,".older").onclick=()=>i.current?.show(i.current.count+$t),m(e,
".composer").addEventListener("submit",()=>this.#t.scrollTop=0),pe(this.#n,n=>this.#a(n.do,n.id,n.emoji)),this.#t.onscroll=
()=>this.#d(),this.#t.onkeydown=n=>this.#c(n),this.#t.addEventListener("focusin",i.changed),this.#t.addEventListener("fo\
cusout",i.changed)}root;account;#e;#t;#n;#s=[];#i;open(e,i){this.account.open(e);let n=this.account.current;n?.timeline.
markedUnread&&this.account.device.setMarkedUnread(e,!1),i&&n?.show(n.timeline.complete-i+$t/2),this.#i=i,this.#t.scrollTop=
0,this.#e.render()}render(e){let{account:i,root:n}=this;N(m(n,"h3"),e.title),N(m(n,".presence"),[rc(e),oc(e)].filter(Boolean).
join(" \xB7 ")),m(n,".mute").ariaPressed=String(!!e.timeline.muted);let s=!!e.timeline.left;m(n,".members").hidden=!e.isGroup||
s,m(n,".mute").hidden=s,m(n,".options").hidden=s,m(n,".composer").hidden=s,m(n,".gone").hidden=!s,N(m(n,".gone p"),s?"Yo\
u were removed from this group, or left it on another device.":""),m(n,".older").hidden=!e.window?.older;let o=[...i.live.
typing.keys()],r=o.length?`${o.join(", ")} ${o.length>1?"are":"is"} typing\u2026`:"";N(m(n,".typing"),r),this.#s=Wr(e.window,
i.user),se(this.#n,Xr(e,this.#s,this.#o()?.dataset.key)),this.#e.render(),this.#r(),this.#d()}#o(){return this.#n.querySelector(
".message:focus-within")}#r(){if(this.#i===void 0)return;let e=matchMedia("(pointer: coarse)").matches?this.#t:this.#e,i=this.#i?
this.#n.querySelector(`[data-seq="${this.#i}"]`):e;i?.focus(),i&&(this.#i=void 0)}#d(){let e=this.account.current?.window?.
timeline;!e||e.left||e.read<e.complete&&!document.hidden&&this.#t.scrollTop>-sc&&this.account.device.markRead(e.id,e.complete)}#c(e){
let i={ArrowUp:-1,ArrowDown:1}[e.key];if(!i)return;e.preventDefault();let n=[...this.#n.querySelectorAll(".message")],s=this.#o();
(s?n[n.indexOf(s)+i]:n.at(-1))?.focus()}#a(e,i,n){let{device:s,openId:o,user:r}=this.account,a=this.#s.find(d=>d.id===i);
switch(this.#e.focus(),e){case"Reply":return this.#e.reply(a);case"Edit":return this.#e.edit(a);case"Recall":case"Remove":
return s.recall(o,a.seq);case"React":return s.send(o,$r(a.seq,n,!a.reactions.get(n)?.has(r)));case"Retry":return s.retry(
o,i);case"Discard":return s.discard(o,i)}}};function oc({timeline:{muted:t,mutedUntilMillis:e}}){return!t||!e?"":"muted \
until "+new Date(e).toLocaleString([],{weekday:"short",hour:"numeric",minute:"2-digit"})}function rc({account:t,others:e,
members:i,isGroup:n,timeline:s}){if(s.left||n&&i.length===0)return"";let o=e.some(d=>t.live.online.has(d)),r=e.filter(d=>t.
live.online.get(d)).length,a=i.length===1?"1 member":`${i.length} members`;return n?o?`${a}, ${r+1} online`:a:o?r?"onlin\
e":"offline":""}var ac={connecting:"Connecting",online:"Online",offline:"Offline",stopped:"Stopped",failed:"Failed"},sn=class{constructor(e,i,n){
this.seat=e;this.showBadge=n;let s=`${e.user}\u2019s ${e.device.split("-")[0]}`;this.element.ariaLabel=this.#i("h2").textContent=
s;let o=this.#i(".network");o.onchange=()=>Fr(e.device,!o.checked),this.#i(".sign-out").onclick=()=>this.#a(),this.#o(rs(
i)).catch(r=>N(this.#i(".trouble"),r.message))}seat;showBadge;element=Le("device");#e;#t;#n=!1;#s=0;followSwitch(){this.#i(
".notify").ariaPressed=String(!!this.#t?.on);let e=cs(this.seat.device);this.#i(".network").checked=!e,!(!this.#e||e===this.#n)&&
(this.#n=e,N(this.#i(".trouble"),""),this.#e.account.device.setOnline(!e))}get badge(){return this.#e?.account.badge??0}changed=()=>{
this.showBadge(),this.#s||=requestAnimationFrame(()=>{this.#s=0,this.#c()})};show(e){sessionStorage.setItem(this.seat.device,
e),this.#e?.thread.open(e,0),this.element.scrollIntoView()}close(){this.element.remove(),sessionStorage.removeItem(this.
seat.device),this.#e?.account.device.close()}#i(e){return m(this.element,e)}async#o(e){let{user:i,device:n}=this.seat;this.
seat.credentials||(this.seat.credentials=await Fi(i,n),ut(this.seat));let{principal:s,session:o}=this.seat.credentials,r=new Li(
o),a=await os({user:s,device:n,token:r.token,appVersion:"chat",maxBehind:1e3,withoutPushes:!0,dial:b=>cs(n)?{send(){},close(){}}:
e(b),onEvent:b=>this.#d(b)}),d=new zi(s,a,r,this.changed),c=new nn(this.#i(".thread"),d),g=new en(this.#i(".side"),d,(b,k)=>c.
open(b,k));this.#e={account:d,sidebar:g,thread:c},this.#i(".new").onclick=()=>Cr(d,b=>c.open(b,0)),this.#i(".members").onclick=
()=>Rr(d.current),this.#i(".back").onclick=()=>{let b=d.openId;d.open(""),this.#c(),g.focus(b)},d.open(sessionStorage.getItem(
n)??""),this.#r(new Qi(n,r)),this.followSwitch()}async#r(e){if(this.#t=e,!await e.arePossible().catch(()=>!1))return;let[
i,n]=[this.#i(".notify"),this.#i(".trouble")],s=o=>N(n,o.message);i.hidden=!1,i.onclick=()=>{N(n,""),(e.on?e.turnOff():e.
turnOn()).catch(s)},await e.renew().catch(s)}#d(e){let i=this.#e?.account;if(i?.take(e),e.kind==="history_changed"&&N(this.#i(
".trouble"),"The cluster was restored or replaced. This device now follows its history."),e.kind!=="arrived"||e.timeline!==
i?.openId||e.new.type!=="text")return;let[n,s]=[this.#i(".announcer"),A(e.new.sender)];s!==i.user&&n.append(f("span",{},
`${s}: ${ae(e.new)} `)),n.childElementCount>10&&n.firstElementChild.remove()}#c(){if(!this.#e||!this.element.isConnected)
return;let{account:e,sidebar:i,thread:n}=this.#e,{status:s,outbox:o,current:r}=e,a=s?.phase??"connecting";this.element.dataset.
phase=a;let d=a!=="online"&&o.length?` \xB7 ${o.length} to send`:"",c=a==="online"&&!s?.clusterAvailable;if(N(this.#i(".\
phase"),c?"Waiting for the cluster":ac[a]+d),(a==="failed"||a==="stopped")&&N(this.#i(".trouble"),s?.error?.message??""),
a!=="failed"){for(let g of[".new",".members"])this.#i(g).disabled=this.#n;this.element.classList.toggle("open",!!r),sessionStorage.
setItem(this.seat.device,e.openId),e.watch(),i.render(),r&&n.render(r)}}async#a(){let e=this.#e?.account,i=e?.outbox.length;
if(i&&!confirm(`Sign out, and lose what this device has not sent (${i})?`))return;let{user:n,device:s,credentials:o}=this.
seat;this.#t?.on&&await this.#t.turnOff().catch(console.warn),await e?.device.logout().catch(()=>{}),indexedDB.deleteDatabase(
`tidemark/${o?.principal??n}#${s}`),Lr(s)}};var dc=await kr(),X=new Map,K=m(document,"#sign-in"),vs=m(document,"#add"),ta=document.title;function ia(){let e=[...new Map(
[...X.values()].reverse().map(n=>[n.seat.user,n.badge])).values()].reduce((n,s)=>n+s,0),i=e?`(${e}) ${ta}`:ta;document.title!==
i&&(document.title=i)}function on(t){K.hidden=!t&&X.size>0,vs.hidden=!K.hidden,m(K,"#three").hidden=X.size>0,m(K,"#cance\
l").hidden=X.size===0,K.hidden||m(K,"input").focus()}async function na(...t){for(let e of t){let i=Nr();ut({user:e,device:i,
credentials:await Fi(e,i)})}K.reset(),on(!1)}vs.onclick=()=>on(!0);m(K,"#cancel").onclick=()=>{on(!1),vs.focus()};m(K,"#\
three").onclick=()=>Ht(K,()=>na("histo","ronin","sydney"));$i(K,async t=>{await na(t("user")),m(K.previousElementSibling,
".network").focus()});jr(()=>{let t=Y();for(let[e,i]of X)t.some(n=>n.device===e)||(i.close(),X.delete(e));for(let e of t){
if(!X.has(e.device)){let i=new sn(e,dc,ia);X.set(e.device,i),K.before(i.element)}X.get(e.device).followSwitch()}ia(),on(
!1)});Hr((t,e)=>X.get(t)?.show(e));document.addEventListener("visibilitychange",()=>X.forEach(t=>t.changed()));
/*! The bundle includes morphdom: Copyright (c) Patrick Steele-Idem, MIT license. */
